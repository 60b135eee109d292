using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;

namespace NodeGroups.Tests;

internal sealed class OwnHoldTests
{
    private const int ReaderHoldsOwnNode = 1207;

    [Test]
    public async Task Reader_should_be_named_only_if_it_holds_its_own_node_until_the_limit([Values] bool readsMeanwhile)
    {
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        FakeTimeProvider time = new();
        Node node = await cluster.StartAsync("node", options =>
        {
            options.LoggerFactory = log;
            options.TimeProvider = time;
        });
        IGroup group = await node.JoinAsync("pipeline", new GroupOptions { SlowReceivers = SlowReceiverPolicy.HoldPublishers });
        Topic<ReadOnlyMemory<byte>> orders = Topic.CreateBytes("orders");
        await using ISubscription<ReadOnlyMemory<byte>> subscription = group.Subscribe(orders, new SubscriptionOptions { BufferLimit = 1 });
        await group.GossipAsync(orders, new byte[1]);
        node.Runtime.CatchUp();

        Task<RumorId> publishing = group.GossipAsync(Topic.CreateBytes("results"), new byte[1], cluster.Token).AsTask();
        if (readsMeanwhile)
        {
            await subscription.FirstAsync();
        }

        for (int i = 0; i < 128; i++)
        {
            node.Runtime.CatchUp();
            time.Advance(TimeSpan.FromSeconds(0.25));
        }

        await publishing;
        await node.FlushLogAsync();

        Assert.That(log.Has(ReaderHoldsOwnNode), Is.EqualTo(!readsMeanwhile));
        if (!readsMeanwhile)
        {
            Assert.That(
                (await log.FirstAsync(ReaderHoldsOwnNode)).Message, Does.Contain("topic orders in group pipeline"));
        }
    }
}
