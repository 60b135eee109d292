using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;

namespace NodeGroups.Tests;

/// <summary>Options of a node whose effect no other test shows.</summary>
internal sealed class OptionEffectTests
{
    /// <summary>The tests of the protocol show what each of these changes.</summary>
    [Test]
    public async Task Protocol_should_run_with_the_settings_of_the_options()
    {
        await using MemoryCluster cluster = new();
        MembershipSettings membership = new() { SyncsServedLimit = 3 };
        GossipSettings gossip = new() { StrangersLimit = 5 };

        Node node = await cluster.StartAsync("alpha", options =>
            (options.Membership, options.Gossip, options.RandomSeed) = (membership, gossip, 77));

        MachineSettings settings = node.Runtime.Machine.Settings;
        Assert.That((settings.Membership, settings.Gossip, settings.RandomSeed), Is.EqualTo((membership, gossip, 77)));
    }

    [TestCase(64)]
    [TestCase(100)]
    public async Task Senders_should_wait_while_the_inbox_is_at_its_limit(int limit)
    {
        await using MemoryCluster cluster = new();
        using ManualResetEventSlim release = new();
        BlockingStrategy strategy = new(release, cluster.Token);
        Node node = await cluster.StartAsync("alpha", options =>
        {
            options.TimeProvider = new FakeTimeProvider();
            options.InboxLimit = limit;
            options.GroupDefaults = new GroupOptions { Strategy = GossipStrategies.Custom("blocking", () => strategy) };
        });
        Task<RumorId> first = Task.Run(PublishAsync);
        await strategy.Blocks.WaitAsync(cluster.Token);

        Task<RumorId>[] others = [.. Enumerable.Range(0, 150).Select(_ => PublishAsync())];
        int queued = node.Runtime.QueuedInputs;
        release.Set();

        Assert.That(await Task.WhenAll([first, .. others]), Is.Unique, "none is dropped");
        node.Abort();
        Assert.That(queued, Is.EqualTo(limit));

        Task<RumorId> PublishAsync() => node.All.GossipAsync(Methods.Numbers, 1, cluster.Token).AsTask();
    }

    /// <summary>Stops the loop of a node at its first rumor.</summary>
    private sealed class BlockingStrategy(ManualResetEventSlim release, CancellationToken safety) : IGossipStrategy
    {
        private readonly TaskCompletionSource _blocks = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Blocks => _blocks.Task;

        public void OnRumor(in RumorHeader rumor, IGossipContext context)
        {
            _blocks.TrySetResult();
            release.Wait(safety);
        }
    }
}
