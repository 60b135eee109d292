using System.Runtime.InteropServices;
using NodeGroups.Runtime;

namespace NodeGroups.Processes;

/// <summary>Shuts down a stand-alone host or child node on SIGTERM, on Ctrl-C, or when its terminal closes. On Windows,
/// a child ignores Ctrl-C, because its parent stops it.</summary>
/// <param name="stop">Cancelled at the first signal.</param>
/// <param name="endsAfterHandler">Whether the system ends this process as soon as the handler of SIGTERM or SIGHUP
/// returns, as Windows does.</param>
internal sealed class StopSignals(CancellationTokenSource stop, bool endsAfterHandler) : IDisposable
{
    /// <summary>Windows gives a process five seconds.</summary>
    private static readonly TimeSpan s_handlerTimeout = TimeSpan.FromSeconds(4.5);

    private readonly TaskCompletionSource _left = new();
    private readonly List<PosixSignalRegistration> _registrations = [];
    private volatile bool _hasShortDeadline;

    /// <summary>
    /// The time for a graceful shutdown. It is below the 10 seconds that service managers and containers usually allow,
    /// or below the 5 seconds that Windows allows a signal handler.
    /// </summary>
    public TimeSpan Grace => TimeSpan.FromSeconds(_hasShortDeadline ? 4 : 8);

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

        // On Windows, Ctrl-C reaches the parent and its children, and the parent decides when the children stop. On
        // Unix, each child has its own process group, so the signal is meant for the child.
        signals.Add(
            PosixSignal.SIGINT, isSpawned && isWindows ? static signal => signal.Cancel = true : signals.Interrupt);
        return signals;
    }

    /// <summary>
    /// Starts the shutdown. If the process ends when this handler returns, also waits for the shutdown.
    /// </summary>
    public void Terminate(PosixSignalContext signal)
    {
        _hasShortDeadline = endsAfterHandler;
        Interrupt(signal);
        if (endsAfterHandler)
        {
            _left.Task.Wait(s_handlerTimeout);
        }
    }

    /// <summary>Signals that the node has shut down, and unregisters the signal handlers.</summary>
    public void Dispose()
    {
        _left.TrySetResult();
        _registrations.ForEach(static registration => registration.Dispose());
    }

    private void Interrupt(PosixSignalContext signal)
    {
        signal.Cancel = true;

        // The host may already have ended, because disposing a registration does not wait for a running handler.
        Background.Cancel(stop);
    }

    private void Add(PosixSignal signal, Action<PosixSignalContext> handler) =>
        _registrations.Add(PosixSignalRegistration.Create(signal, handler));
}
