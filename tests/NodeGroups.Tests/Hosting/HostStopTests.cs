using System.Diagnostics;
using System.Runtime.CompilerServices;
using NodeGroups.Harness;
using NodeGroups.Processes;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests.Processes;

/// <summary>A stand-alone host between its readiness line and its end.</summary>
[NonParallelizable]
internal sealed class HostStopTests
{
    [Test]
    public async Task Host_should_flush_its_readiness_line_and_give_its_node_eight_seconds_to_leave()
    {
        await using MemoryCluster cluster = new();
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cluster.Token);
        using FlushedWriter output = new();
        HeldCall call = new();
        NodeHostOptions host = new()
        {
            Output = output,
            Configure = options => (options.TransportFactory, options.TimeProvider) = (cluster.Network, call.Time),
            OnStart = call.StartAsync,
        };
        Task<int> running = NodeHost.RunAsync([], host, stop.Token);
        Assert.That(await output.Flushed.WaitAsync(cluster.Token), Does.StartWith("ready {"));

        await stop.CancelAsync();

        await call.ExpectStopAsync(TimeSpan.FromSeconds(8), cluster.Token);
        Assert.That(await running.WaitAsync(cluster.Token), Is.Zero);
    }

    [Test]
    public async Task Host_should_log_a_request_to_stop_only_if_there_was_one([Values] bool isRequested)
    {
        await using MemoryCluster cluster = new();
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cluster.Token);
        using FlushedWriter output = new();
        using FakeLoggers loggers = new();
        INode? node = null;
        NodeHostOptions host = new()
        {
            Output = output,
            Configure = options => options.LoggerFactory = loggers,
            ChangeStart = start => start with { Created = created => node = created },
        };
        Task<int> running = NodeHost.RunAsync([], host, stop.Token);
        await output.Flushed.WaitAsync(cluster.Token);

        await (isRequested ? stop.CancelAsync() : node!.DisposeAsync().AsTask());

        Assert.That(await running.WaitAsync(cluster.Token), Is.Zero);
        await ((Node)node!).FlushLogAsync();
        Assert.That(loggers.Lines.GetSnapshot().Any(static line => line.Id.Id == 1508), Is.EqualTo(isRequested));
    }

    [Test]
    [Platform("Linux", Reason = "There is no setsid elsewhere.")]
    [Category("Slow")]
    public async Task Host_should_not_kill_its_process_group_at_the_end_of_its_input()
    {
        await using SpawnFixture fixture = new();
        string[] command = ["sh", "-c", "sleep 600 & exec \"$0\" --stdin watch", SpawnFixture.ChildFile];
        using Process host = OwnedProcess.Launch(new ProcessStartInfo("setsid", command)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        });
        await host.StandardOutput.ReadLineAsync(fixture.Token);
        host.StandardInput.Close();
        await host.WaitForExitAsync(fixture.Token);
        Assert.That(host.ExitCode, Is.Zero, "it would be killed with its group");
    }

    /// <summary>A handler that stayed would keep the program from ending at SIGTERM after its host has ended.</summary>
    [Test]
    public void Disposed_signals_should_leave_no_handler_with_the_runtime()
    {
        WeakReference signals = ListenAndDispose();
        GC.Collect();
        Assert.That(signals.IsAlive, Is.False);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference ListenAndDispose()
    {
        using CancellationTokenSource stop = new();
        using StopSignals signals = StopSignals.Listen(stop, isSpawned: false);
        return new WeakReference(signals);
    }

    /// <summary>Shows its text when it is flushed, like a writer with a buffer.</summary>
    private sealed class FlushedWriter : StringWriter
    {
        private readonly TaskCompletionSource<string> _flushed =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<string> Flushed => _flushed.Task;

        public override Task FlushAsync()
        {
            _flushed.TrySetResult(ToString());
            return Task.CompletedTask;
        }
    }
}
