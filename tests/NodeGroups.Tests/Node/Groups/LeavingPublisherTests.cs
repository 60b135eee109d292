namespace NodeGroups.Tests;

/// <summary>Messages of a member reach the others even if it leaves the group at once.</summary>
internal sealed class LeavingPublisherTests
{
    private static readonly Topic<ReadOnlyMemory<byte>> s_blobs = Topic.CreateBytes("blobs");

    [Test]
    public async Task Large_messages_should_arrive_when_their_publisher_leaves_the_group_after_them()
    {
        const int count = 3;
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(3);
        IGroup[] groups = [.. await Task.WhenAll(nodes.Select(
            node => node.JoinAsync("g", cancellationToken: cluster.Token).AsTask()))];
        await Task.WhenAll(groups.Select(group => group.WaitForMembersAsync(3, cluster.Token).AsTask()));
        ISubscription<ReadOnlyMemory<byte>>[] inboxes = [.. groups[1..].Select(group => group.Subscribe(s_blobs))];
        for (int i = 0; i < count; i++)
        {
            await groups[0].GossipAsync(s_blobs, new byte[100_000], cluster.Token);
        }

        await groups[0].DisposeAsync();
        await groups[1].WaitForViewAsync(view => !view.Contains(nodes[0].Id), cluster.Token);
        foreach (ISubscription<ReadOnlyMemory<byte>> inbox in inboxes)
        {
            int received = 0;
            await foreach (Rumor<ReadOnlyMemory<byte>> message in inbox.WithCancellation(cluster.Token))
            {
                Assert.That(message.Value.Length, Is.EqualTo(100_000));
                if (++received == count)
                {
                    break;
                }
            }
        }
    }
}
