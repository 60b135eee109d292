using Microsoft.Extensions.Time.Testing;
using NodeGroups.Values;

namespace NodeGroups.Tests;

/// <summary>What an application awaits without a token ends with the node. A fake clock keeps time-outs from ending
/// it.</summary>
internal sealed class WaitsAtStopTests
{
    private static readonly ValueMap<int> s_prices = ValueMap.Create<int>("prices");

    [Test]
    public async Task Publication_that_waits_for_a_receiver_should_fail_at_an_abort()
    {
        Topic<ReadOnlyMemory<byte>> blobs = Topic.CreateBytes("blobs");
        byte[] blob = new byte[16_000];
        await using MemoryCluster cluster = new();
        Node node = await StartBesideAnotherAsync(cluster);
        cluster.Network.Loss = 1;
        Task publishing;
        do
        {
            publishing = node.All.GossipAsync(blobs, blob).AsTask();
            node.Runtime.CatchUp();
        }
        while (node.Runtime.Publications.Waiting == 0);

        node.Abort();
        cluster.Network.Loss = 0;

        await Assert.ThatAsync(publishing.OrTimeoutAsync, Throws.TypeOf<ObjectDisposedException>());
    }

    [Test]
    public async Task Wait_for_the_first_copy_of_values_should_end_at_an_abort()
    {
        await using MemoryCluster cluster = new();
        Node node = await StartBesideAnotherAsync(cluster);
        cluster.Network.Loss = 1;
        Task joining = node.JoinAsync("orders").AsTask();
        Task getting = node.Groups.Find("orders")!.GetValuesAsync(s_prices).AsTask();
        Assert.That(getting.IsCompleted, Is.False);

        node.Abort();
        cluster.Network.Loss = 0;

        await Task.WhenAll(getting, joining).OrTimeoutAsync();
    }

    [Test]
    public async Task Watch_of_values_should_end_if_it_starts_after_the_stop()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("node");
        ISharedValues<int> prices = await node.All.GetValuesAsync(s_prices);

        await node.DisposeAsync();

        Assert.That(await prices.WatchAsync(cluster.Token).ToListAsync(cluster.Token), Is.Empty);
    }

    [Test]
    public async Task Wait_for_members_of_a_group_that_no_longer_exists_should_fail_at_the_stop()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("node");
        IGroup orders = await node.JoinAsync("orders");
        Task waiting = orders.WaitForMembersAsync(2).AsTask();
        await orders.DisposeAsync();

        await node.DisposeAsync();

        await Assert.ThatAsync(waiting.OrTimeoutAsync, Throws.TypeOf<ObjectDisposedException>());
    }

    /// <summary>Starts a node on a fake clock, beside one that has joined the group "orders".</summary>
    private static async Task<Node> StartBesideAnotherAsync(MemoryCluster cluster)
    {
        Node other = await cluster.StartAsync("other", static options => options.TimeProvider = new FakeTimeProvider());
        await other.JoinAsync("orders");
        return await cluster.StartAsync("node", static options => options.TimeProvider = new FakeTimeProvider());
    }
}
