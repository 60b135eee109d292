using System.Runtime.InteropServices;
using NodeGroups;

namespace TestChild;

/// <summary>Sends itself a signal while a host runs, and lets the host's handler run only when that host has ended.</summary>
/// <remarks>The runtime lists the handlers when a signal arrives, and then calls them in turn. So this program registers
/// one on each side of the host's: the first that is called holds up the host's, and the other sees what it did.</remarks>
internal sealed class SignalledProgram
{
    private const int TerminateSignal = 15;

    private readonly TaskCompletionSource _arrived = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _hostEnded = new();
    private readonly TaskCompletionSource<bool> _handledByHost = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Returns 0 if the host's handler has run. An exception in it ends the process.</summary>
    public async Task<int> RunAsync()
    {
        using PosixSignalRegistration beforeHost = PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal);
        await using InterruptingWriter output = new(SendSignalAsync);
        await NodeHost.RunAsync(["--help"], new NodeHostOptions { Output = output });
        _hostEnded.SetResult();
        return _arrived.Task.IsCompleted && await _handledByHost.Task ? 0 : 1;
    }

    private async Task SendSignalAsync()
    {
        using PosixSignalRegistration afterHost = PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal);
        _ = Send(Environment.ProcessId, TerminateSignal);
        await _arrived.Task;
    }

    private void OnSignal(PosixSignalContext signal)
    {
        if (_arrived.TrySetResult())
        {
            _hostEnded.Task.Wait();
        }
        else
        {
            _handledByHost.SetResult(signal.Cancel);
        }
    }

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int Send(int process, int signal);

    /// <summary>Runs an action when the host prints its help, which is the last thing that it does.</summary>
    private sealed class InterruptingWriter(Func<Task> interrupt) : StringWriter
    {
        public override Task WriteAsync(string? value) => interrupt();
    }
}
