using NodeGroups.Processes;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests.Processes;

/// <summary>Launchers and output callbacks that throw.</summary>
internal sealed class ParentCodeFaultTests
{
    private const int LoopFailed = 1062;
    private const int SpawnFailed = 1501;

    [Test]
    public async Task Exception_of_a_launcher_should_be_logged([Values] bool isCancelled)
    {
        IOException failure = new();
        using AwaitedLog log = new();
        using CancellationTokenSource cancel = new();
        await using MemoryCluster cluster = new();
        Node parent = await cluster.StartAsync("parent", options => options.LoggerFactory = log);
        Launcher launcher = new(async (_, token) =>
        {
            if (isCancelled)
            {
                await cancel.CancelAsync();
                await Task.Delay(Timeout.Infinite, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            throw failure;
        });

        await Assert.ThatAsync(
            async () => await parent.SpawnAsync(new() { Launcher = launcher }, cancel.Token),
            isCancelled ? Throws.InstanceOf<OperationCanceledException>() : Throws.InnerException.SameAs(failure));

        Assert.That((await log.FirstAsync(SpawnFailed)).Exception, Is.SameAs(failure));
    }

    [Test]
    public async Task Timeout_should_have_the_exception_of_the_input_stream()
    {
        InvalidOperationException failure = new();
        WaitingTimes time = new();
        await using MemoryCluster cluster = new();
        Node parent = await cluster.StartAsync("parent", options => options.TimeProvider = time);
        await using BrokenStream input = new(failure);
        NodeProcessOptions options = new() { Launcher = Wrap(inner => new Launched(inner, input, inner.Exited)) };
        Task spawning = parent.SpawnAsync(options, cluster.Token).AsTask();
        await input.Written.WaitAsync(cluster.Token);

        time.Advance(options.StartTimeout);

        await Assert.ThatAsync(() => spawning, Throws.InnerException.SameAs(failure));
        parent.Abort();
    }

    [Test]
    public async Task Exception_of_waiting_for_the_exit_should_be_logged()
    {
        IOException failure = new();
        TaskCompletionSource<int> exited = new();
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node parent = await cluster.StartAsync("parent", options => options.LoggerFactory = log);
        NodeProcess child = await parent.SpawnAsync(
            new() { Launcher = Wrap(inner => new Launched(inner, inner.Input, exited.Task)) }, cluster.Token);

        exited.SetException(failure);

        Assert.That((await log.FirstAsync(LoopFailed)).Exception, Is.SameAs(failure));
        child.Kill();
    }

    [Test]
    public async Task Output_callback_should_be_logged_once_and_then_counted()
    {
        IOException failure = new();
        using FakeLoggers log = new();
        using MemoryStream output = new([.. "a\nb\nc\n"u8]);
        OutputPump pump = new("worker", isError: true, new OutputTail(), _ => throw failure, log.CreateLogger(""));

        await pump.RunAsync(output, onMessage: null, StrictGuard.Create());

        Assert.That(
            log.Lines.GetSnapshot().Select(static line => (line.Id.Id, line.Exception)),
            Is.EqualTo(new (int, Exception?)[] { (1505, failure), (1515, null) }));
        Assert.That(log.Lines.LatestRecord.Message, Does.StartWith("Suppressed 2 similar messages"));
    }

    private static Launcher Wrap(Func<LaunchedNode, LaunchedNode> wrap) =>
        new(async (launch, token) => wrap(await NodeLaunchers.InProcess().LaunchAsync(launch, token)));

    private sealed class Launcher(Func<NodeLaunch, CancellationToken, Task<LaunchedNode>> start) : INodeLauncher
    {
        public ValueTask<LaunchedNode> LaunchAsync(NodeLaunch launch, CancellationToken cancellationToken = default) =>
            new(start(launch, cancellationToken));
    }

    private sealed class Launched(LaunchedNode inner, Stream input, Task<int> exited) : LaunchedNode
    {
        public override Stream Input => input;

        public override Stream Output => inner.Output;

        public override Task<int> Exited => exited;

        public override void Kill() => inner.Kill();

        public override ValueTask DisposeAsync() => inner.DisposeAsync();
    }

    private sealed class BrokenStream(Exception failure) : MemoryStream
    {
        private readonly TaskCompletionSource _written = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Written => _written.Task;

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            _written.TrySetResult();
            throw failure;
        }
    }
}
