using System.ComponentModel;
using System.Diagnostics;

namespace NodeGroups.Processes;

/// <summary>A child node that runs as an operating system process.</summary>
internal sealed class LaunchedProcess : LaunchedNode
{
    private readonly Process _process;
    private readonly LaunchGuard? _guard;
    private IReadOnlyList<ProcessIdentity> _descendants = [];

    public LaunchedProcess(Process process)
    {
        _process = process;
        ProcessId = process.Id;
        _guard = LaunchGuard.Start(ProcessId);
        Input = process.StandardInput.BaseStream;
        Output = process.StandardOutput.BaseStream;
        Error = process.StandardError.BaseStream;
        Exited = WaitAsync();
    }

    public override Stream Input { get; }

    public override Stream Output { get; }

    public override Stream Error { get; }

    public override int ProcessId { get; }

    public override Task<int> Exited { get; }

    /// <remarks>The process object knows whether the child has exited, so a process that reuses its id is never
    /// killed.</remarks>
    public override void Kill()
    {
        try
        {
            if (_process.HasExited)
            {
                return;
            }

            if (OperatingSystem.IsWindows())
            {
                ProcessTree.KillWithDescendants(_process);
                return;
            }

            // Process.Kill suspends a process first, and reads all processes of the machine before it kills it. If this
            // process ended meanwhile, the child would stay suspended.
            IReadOnlyList<ProcessIdentity> descendants = ProcessTree.Descendants(ProcessId);
            ProcessGroup.Kill(ProcessId);
            Kill(descendants);
        }
        catch (Exception exception)
            when (exception is InvalidOperationException or Win32Exception or AggregateException)
        {
            // The child or one of its processes has just exited.
        }
    }

    public override async ValueTask DisposeAsync()
    {
        Kill();
        await WaitForKilledAsync().ConfigureAwait(false);

        // A process object does not close streams that were used.
        await Input.DisposeAsync().ConfigureAwait(false);
        await Output.DisposeAsync().ConfigureAwait(false);
        await Error.DisposeAsync().ConfigureAwait(false);
        _process.Dispose();
    }

    /// <summary>Records the processes that the child has started, while they can be found.</summary>
    public void RecordDescendants() => _descendants = ProcessTree.Descendants(ProcessId);

    /// <summary>Kills the recorded processes that have outlived the child.</summary>
    public void KillDescendants() => Kill(_descendants);

    private static void Kill(IReadOnlyList<ProcessIdentity> processes)
    {
        foreach (ProcessIdentity process in processes)
        {
            ProcessTree.Kill(process);
        }
    }

    private async Task<int> WaitAsync()
    {
        await _process.WaitForExitAsync().ConfigureAwait(false);
        _guard?.Dispose();
        ProcessGroup.KillRemaining(ProcessId);
        return _process.ExitCode;
    }
}
