using System.Diagnostics;
using System.Runtime.InteropServices;
using NodeGroups.Harness;
using NodeGroups.Processes;

namespace NodeGroups.Tests.Processes;

/// <summary>Hosts that end on a signal, or end themselves by one.</summary>
[NonParallelizable]
internal sealed class StopSignalTests
{
    [Test]
    public async Task Handler_should_return_when_the_node_has_left_where_the_process_ends_then()
    {
        using CancellationTokenSource stop = new();
        TaskCompletionSource told = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using CancellationTokenRegistration telling = stop.Token.Register(told.SetResult);
        using StopSignals signals = new(stop, endsAfterHandler: true);
        bool hasLeft = false;
        Task<bool> handling = Task.Run(() =>
        {
            PosixSignalContext signal = new(PosixSignal.SIGTERM);
            signals.Terminate(signal);
            return Volatile.Read(ref hasLeft) && signal.Cancel;
        });
        await told.Task;
        Volatile.Write(ref hasLeft, true);
        signals.Dispose();
        Assert.That(await handling);
        Assert.That(signals.Grace, Is.LessThan(TimeSpan.FromSeconds(4.5)));
    }

    [Test]
    public void Handler_should_return_at_once_where_the_process_continues()
    {
        using CancellationTokenSource stop = new();
        using StopSignals signals = new(stop, endsAfterHandler: false);
        signals.Terminate(new PosixSignalContext(PosixSignal.SIGTERM));
        Assert.That(stop.IsCancellationRequested);
    }

    [Test]
    [Platform("Linux,MacOsX", Reason = "There are no such signals elsewhere.")]
    public async Task Signals_in_the_last_moment_should_not_crash_a_host()
    {
        await using SpawnFixture fixture = new();
        using Process host = OwnedProcess.Launch(SpawnFixture.ChildFile, ["signalled"]);
        await host.WaitForExitAsync(fixture.Token);
        Assert.That(host.ExitCode, Is.Zero);
    }

    [Test]
    [Platform("Linux", Reason = "There are no such containers elsewhere.")]
    [Category("Slow")]
    public async Task First_process_of_a_container_should_end_when_it_hangs_after_the_end_of_its_input()
    {
        await using SpawnFixture fixture = new();
        string[] container = ["--user", "--map-root-user", "--pid", "--fork", "--mount-proc", "--kill-child"];
        using Process attempt = OwnedProcess.Launch("unshare", [.. container, "true"]);
        await attempt.WaitForExitAsync(fixture.Token);
        if (attempt.ExitCode != 0)
        {
            Assert.Ignore("This machine does not allow new process namespaces.");
        }

        string[] command = [.. container, SpawnFixture.ChildFile, "--stdin", "watch", "--start", "stubborn"];
        using Process host = OwnedProcess.Launch(new ProcessStartInfo("unshare", command)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        });
        await host.StandardOutput.ReadLineAsync(fixture.Token);
        host.StandardInput.Close();
        await host.WaitForExitAsync(fixture.Token);
        Assert.That(host.ExitCode, Is.EqualTo(NodeExitCode.Killed));
    }
}
