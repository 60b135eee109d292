using NodeGroups.Delivery;

namespace NodeGroups.Tests;

/// <summary>A subscription outlives the membership in its group, and misses what is published meanwhile.</summary>
internal sealed class RejoinWarningTests
{
    [Test]
    public async Task Subscription_should_be_warned_when_its_node_joins_the_group_again()
    {
        await using MemoryCluster cluster = new();
        Node other = await cluster.StartAsync("other");
        Node node = await cluster.StartAsync("node");
        await using IGroup staying = await other.JoinAsync("orders", cancellationToken: cluster.Token);
        IGroup first = await node.JoinAsync("orders", cancellationToken: cluster.Token);
        await staying.WaitForMembersAsync(2, cluster.Token);
        await using ISubscription<ReadOnlyMemory<byte>> subscription = first.Subscribe(Topic.CreateBytes("blobs"));

        await first.DisposeAsync();
        await using IGroup second = await node.JoinAsync("orders", cancellationToken: cluster.Token);

        LossReport report = await subscription.WatchLossAsync(cluster.Token).FirstAsync(cluster.Token);
        Assert.That(report.MayHaveLostMore, Is.True);
    }
}
