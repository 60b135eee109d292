using System.IO.Pipes;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using NodeGroups.Processes;

namespace NodeGroups.Tests.Processes;

/// <summary>Children that are ended by force.</summary>
[Platform("Linux", Reason = "Elsewhere these numbers of the system are others.")]
[Category("Slow")]
internal sealed class KillTests
{
    private const int ByProcess = 1;
    private const int StoppedButLeft = 0x0100_0002;

    /// <summary>A stopped process would stay for good if its parent died in that moment.</summary>
    [Test]
    public async Task Kill_should_end_a_child_without_stopping_it_first()
    {
        await using SpawnFixture fixture = new();
        await using LaunchedNode child = await LaunchAsync("exec sleep 3600", fixture.Token);
        TaskCompletionSource waits = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Task<bool> wasStopped = Task.Factory.StartNew(
            () =>
            {
                waits.SetResult();
                return WaitId(ByProcess, child.ProcessId, new byte[128], StoppedButLeft) == 0;
            },
            fixture.Token,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
        await waits.Task;
        child.Kill();
        Assert.That(await wasStopped, Is.False);
    }

    [Test]
    public async Task Kill_should_end_what_has_left_the_group_of_the_child()
    {
        await using SpawnFixture fixture = new();
        await using LaunchedNode child =
            await LaunchAsync("setsid sh -c 'echo $$; exec sleep 3600' & wait", fixture.Token);
        using StreamReader output = new(child.Output, leaveOpen: true);
        int started = int.Parse((await output.ReadLineAsync(fixture.Token))!);
        child.Kill();
        await fixture.WaitUntilGoneAsync(started);
    }

    [Test]
    public async Task Disposed_child_should_leave_no_descriptor_open()
    {
        await using SpawnFixture fixture = new();
        KeepingLauncher launcher = new();
        Node parent = await fixture.StartWithAsync(launcher);
        NodeProcess child = await parent.SpawnAsync(SpawnFixture.Child(), fixture.Token);
        LaunchedNode launched = launcher.Launched!;
        Stream[] streams = [launched.Input, launched.Output, launched.Error!];
        SafePipeHandle[] pipes = [.. streams.Select(stream => ((PipeStream)stream).SafePipeHandle)];
        await child.DisposeAsync();
        Assert.That(pipes.Select(pipe => pipe.IsClosed), Is.All.True);
    }

    private static ValueTask<LaunchedNode> LaunchAsync(string script, CancellationToken cancellationToken)
    {
        NodeProcessOptions options = new() { FileName = "/bin/sh", Arguments = ["-c", script] };
        NodeLaunch launch = new("child", options, new NodeOptions());
        return NodeLaunchers.Process.LaunchAsync(launch, cancellationToken);
    }

    [DllImport("libc", EntryPoint = "waitid")]
    private static extern int WaitId(int kind, int process, byte[] report, int options);

    /// <summary>Starts processes, and keeps the last one.</summary>
    private sealed class KeepingLauncher : INodeLauncher
    {
        public LaunchedNode? Launched { get; private set; }

        public async ValueTask<LaunchedNode> LaunchAsync(
            NodeLaunch launch, CancellationToken cancellationToken = default) =>
            Launched = await NodeLaunchers.Process.LaunchAsync(launch, cancellationToken);
    }
}
