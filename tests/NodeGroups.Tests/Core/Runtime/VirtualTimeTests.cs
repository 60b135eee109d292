using Microsoft.Extensions.Time.Testing;

namespace NodeGroups.Tests.Runtime;

/// <summary>Whole nodes run by a clock that a test advances.</summary>
internal sealed class VirtualTimeTests
{
    private readonly FakeTimeProvider _time = new();

    [Test]
    public async Task Crashed_node_should_be_removed_when_its_time_has_come()
    {
        await using MemoryCluster cluster = new();
        Node alpha = await StartAsync(cluster, "alpha", 1);
        Node beta = await StartAsync(cluster, "beta", 2);
        Node lost = await StartAsync(cluster, "lost", 3);
        await PassUntilAsync(() => beta.All.View.Members.Count == 3, cluster.Token, alpha, beta, lost);
        Assert.That(beta.All.View.Find(alpha.Id)?.Name, Is.EqualTo("alpha"));

        lost.Abort();
        DateTimeOffset crash = _time.GetUtcNow();
        await PassUntilAsync(
            () => alpha.All.View.Members.Count == 2 && beta.All.View.Members.Count == 2, cluster.Token, alpha, beta);

        Assert.That(_time.GetUtcNow() - crash, Is.InRange(TimeSpan.FromMilliseconds(50), TimeSpan.FromSeconds(10)));
        Assert.That(alpha.All.View.Contains(beta.Id), Is.True);
    }

    [Test]
    public async Task Burst_should_not_wait_for_a_silent_member_while_the_clock_stands_still()
    {
        await using MemoryCluster cluster = new();
        Node alpha = await StartAsync(cluster, "alpha", 1);
        Node beta = await StartAsync(cluster, "beta", 2);
        await PassUntilAsync(() => alpha.All.View.Members.Count == 2, cluster.Token, alpha, beta);
        cluster.Network.Loss = 1;
        Topic<int> topic = Topic.Create<int>("burst");

        RumorId last = default;
        for (int i = 0; i < 10_000; i++)
        {
            last = await alpha.All.GossipAsync(topic, i, cluster.Token);
        }

        Assert.That(last.Sequence, Is.EqualTo(10_000));
        alpha.Abort();
        beta.Abort();
    }

    [Test]
    public async Task Node_should_end_when_its_clock_is_advanced_though_a_handler_does_not_return()
    {
        WaitingTimes time = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha", options => options.TimeProvider = time);
        TaskCompletionSource called = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource<int> never = new();
        node.Handle(Methods.Echo, (_, _, _) =>
        {
            called.SetResult();
            return new ValueTask<int>(never.Task);
        });
        _ = node.CallAsync(node.Address, Methods.Echo, 1, null, cluster.Token).AsTask();
        await called.Task.WaitAsync(cluster.Token);

        Task ending = node.DisposeAsync().AsTask();
        while (await Task.WhenAny(ending, time.Waits.ReadAsync(cluster.Token).AsTask()) != ending)
        {
            time.Advance(TimeSpan.FromSeconds(2));
        }

        await ending;
    }

    private async Task<Node> StartAsync(MemoryCluster cluster, string name, ulong number)
    {
        Node node = await cluster.StartAsync(name, options =>
        {
            options.TimeProvider = _time;
            options.RandomSeed = number;
        });
        node.Handle(Methods.Echo, (value, _, _) => ValueTask.FromResult(value));
        return node;
    }

    /// <summary>Advances the clock in steps. After each, every node calls every other one, so that what they had sent
    /// before has arrived.</summary>
    private async Task PassUntilAsync(Func<bool> condition, CancellationToken cancellationToken, params Node[] nodes)
    {
        while (!condition())
        {
            _time.Advance(TimeSpan.FromMilliseconds(10));
            await Task.WhenAll(
                from caller in nodes
                from called in nodes
                where caller != called
                select caller.CallAsync(called.Address, Methods.Echo, 1, null, cancellationToken).AsTask());
        }
    }
}
