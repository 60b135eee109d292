using Microsoft.Extensions.Logging.Testing;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests;

/// <summary>A member logs gossiped invocations without effect, as no caller waits for their result.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class DroppedInvocationTests : IDisposable
{
    private const int DroppedId = 1304;
    private const int NoPlaceId = 1306;

    private readonly TaskCompletionSource _told = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly FakeLoggers _loggers;

    public DroppedInvocationTests() => _loggers = new FakeLoggers(line =>
    {
        if (line.Contains("Dropped a call", StringComparison.Ordinal)
            || line.Contains("ended while it was still queued", StringComparison.Ordinal))
        {
            _told.TrySetResult();
        }
    });

    public void Dispose() => _loggers.Dispose();

    [Test]
    public async Task Invocation_without_a_handler_should_be_counted_and_named()
    {
        await using MemoryCluster cluster = new();
        Node node = await StartAsync(cluster);
        await node.All.GossipCallAsync(Methods.Echo, 1, cluster.Token);
        Assert.That(await ReadLineAsync(node, cluster), Does.Contain(Methods.Echo.Name).And.Contain("No handler"));
    }

    [Test]
    public async Task Invocation_whose_argument_cannot_be_read_should_be_counted_and_named()
    {
        await using MemoryCluster cluster = new();
        Node node = await StartAsync(cluster);
        node.Handle(Methods.Echo, (value, _, _) => ValueTask.FromResult(value));
        RpcMethod<string, int> wrong =
            RpcMethod.Create(Methods.Echo.Name, TestJson.Default.String, TestJson.Default.Int32);
        await node.All.GossipCallAsync(wrong, "one", cluster.Token);
        Assert.That(await ReadLineAsync(node, cluster), Does.Contain(Methods.Echo.Name).And.Contain("read as Int32"));
    }

    [Test]
    public async Task Invocation_without_a_place_should_be_counted_and_named()
    {
        await using MemoryCluster cluster = new();
        Node node = await StartAsync(cluster);
        TaskCompletionSource release = new(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Handle(Methods.Echo, async (value, _, token) =>
        {
            await release.Task.WaitAsync(token);
            return value;
        });
        for (int i = 0; i < 3; i++)
        {
            await node.All.GossipCallAsync(Methods.Echo, i, cluster.Token);
        }

        Assert.That(await ReadLineAsync(node, cluster), Does.Contain(Methods.Echo.Name).And.Contain("too many calls"));
        release.SetResult();
    }

    [Test]
    public async Task Call_that_had_no_place_until_it_was_given_up_should_be_named()
    {
        await using MemoryCluster cluster = new();
        Node node = await StartAsync(cluster);
        TaskCompletionSource release = new(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Handle(Methods.Echo, async (value, _, token) =>
        {
            await release.Task.WaitAsync(token);
            return value;
        });
        Task<int> first = node.CallAsync(node.Address, Methods.Echo, 1, null, cluster.Token).AsTask();
        using CancellationTokenSource giveUp = new();
        Task<int> second = node.CallAsync(node.Address, Methods.Echo, 2, null, giveUp.Token).AsTask();
        node.Runtime.CatchUp();
        await giveUp.CancelAsync();

        await _told.Task.WaitAsync(cluster.Token);
        FakeLogRecord line = _loggers.Lines.GetSnapshot().Single(line => line.Id.Id == NoPlaceId);
        Assert.That(line.Message, Does.Contain(Methods.Echo.Name).And.Contain("1 handlers are running"));
        Assert.That(() => second, Throws.InstanceOf<OperationCanceledException>());
        release.SetResult();
        Assert.That(await first, Is.EqualTo(1));
    }

    private Task<Node> StartAsync(MemoryCluster cluster) => cluster.StartAsync("n0", options =>
    {
        options.LoggerFactory = _loggers;
        options.HandlerConcurrencyLimit = 1;
        options.HandlerQueueLimit = 1;
    });

    /// <summary>Waits for the line; the count is there before.</summary>
    private async Task<string> ReadLineAsync(Node node, MemoryCluster cluster)
    {
        await _told.Task.WaitAsync(cluster.Token);
        Assert.That(node.Measured.Drops(), Has.Member(("handler", 1L)));
        return _loggers.Lines.GetSnapshot().Single(line => line.Id.Id == DroppedId).Message;
    }
}
