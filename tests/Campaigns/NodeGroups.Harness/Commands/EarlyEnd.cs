using System.Runtime.InteropServices;

namespace NodeGroups.Harness;

/// <summary>Cancels an experiment after a time, or when the user ends this program: so its hosts are removed.</summary>
public sealed class EarlyEnd : IDisposable
{
    private readonly CancellationTokenSource _over;
    private readonly PosixSignalRegistration[] _signals;

    public EarlyEnd(TimeSpan limit)
    {
        _over = new CancellationTokenSource(limit);
        _signals = [Register(PosixSignal.SIGTERM), Register(PosixSignal.SIGINT)];
    }

    public CancellationToken Token => _over.Token;

    public void Dispose()
    {
        foreach (PosixSignalRegistration signal in _signals)
        {
            signal.Dispose();
        }

        _over.Dispose();
    }

    private PosixSignalRegistration Register(PosixSignal signal) => PosixSignalRegistration.Create(signal, context =>
    {
        context.Cancel = true;
        _over.Cancel();
    });
}
