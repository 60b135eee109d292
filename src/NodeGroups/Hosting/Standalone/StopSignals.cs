using System.Runtime.InteropServices;
using NodeGroups.Runtime;

namespace NodeGroups.Processes;

/// <summary>Stops a host's node at a signal: SIGTERM, Ctrl-C, a closed terminal.</summary>
/// <param name="stop">Cancelled at the first signal.</param>
/// <param name="endsAfterHandler">Whether the system ends this process when the handler of a signal that cannot be
/// refused returns, as Windows does.</param>
internal sealed class StopSignals(CancellationTokenSource stop, bool endsAfterHandler) : IDisposable
{
    /// <summary>Windows gives a process five seconds.</summary>
    private static readonly TimeSpan s_handlerLimit = TimeSpan.FromSeconds(4.5);

    private readonly TaskCompletionSource _left = new();
    private readonly List<PosixSignalRegistration> _registrations = [];
    private volatile bool _isHurried;

    /// <summary>How long the node may take to leave: less than the ten seconds that service managers and containers
    /// usually wait, and less than a handler may take where the process ends after it.</summary>
    public TimeSpan Grace => TimeSpan.FromSeconds(_isHurried ? 4 : 8);

    /// <summary>Listens to the signals of this process.</summary>
    /// <param name="stop">Cancelled at the first signal.</param>
    /// <param name="isSpawned">Whether this process is the child of a node.</param>
    public static StopSignals Listen(CancellationTokenSource stop, bool isSpawned)
    {
        bool isWindows = OperatingSystem.IsWindows();
        StopSignals signals = new(stop, endsAfterHandler: isWindows);
        signals.Add(PosixSignal.SIGTERM, signals.Terminate);

        // The terminal was closed, or the parent of a stopped child has died. The runtime does not handle a signal that
        // was ignored when this process started, for example by nohup.
        signals.Add(PosixSignal.SIGHUP, signals.Terminate);

        // On Windows Ctrl-C reaches parent and children alike, and the parent decides when its children stop. On Unix
        // they have groups of their own: a sender of this signal means the child.
        signals.Add(
            PosixSignal.SIGINT, isSpawned && isWindows ? static signal => signal.Cancel = true : signals.Interrupt);
        return signals;
    }

    /// <summary>Lets the node leave, and returns when it has where the process ends then.</summary>
    public void Terminate(PosixSignalContext signal)
    {
        _isHurried = endsAfterHandler;
        Interrupt(signal);
        if (endsAfterHandler)
        {
            _left.Task.Wait(s_handlerLimit);
        }
    }

    /// <summary>The node has left.</summary>
    public void Dispose()
    {
        _left.TrySetResult();
        _registrations.ForEach(static registration => registration.Dispose());
    }

    private void Interrupt(PosixSignalContext signal)
    {
        signal.Cancel = true;

        // The host may have ended: nothing waits for a handler that runs when its registration is disposed.
        Background.Cancel(stop);
    }

    private void Add(PosixSignal signal, Action<PosixSignalContext> handler) =>
        _registrations.Add(PosixSignalRegistration.Create(signal, handler));
}
