namespace NodeGroups.Testing.Tests;

/// <summary>A host that has joined a group, and has a subscription there that nobody reads yet.</summary>
internal sealed record Listener(TestHost Host, IGroup Group, ISubscription<ReadOnlyMemory<byte>> Subscription)
{
    public static readonly Topic<ReadOnlyMemory<byte>> Blobs = Topic.CreateBytes("blobs");

    public int Received { get; private set; }

    public int LastHops { get; private set; }

    public static async Task<Listener> StartAsync(
        TestCluster cluster, GroupOptions? options = null, SubscriptionOptions? buffer = null, string group = "orders")
    {
        TestHost host = await cluster.StartAsync($"w{cluster.Hosts.Count + 1}");
        IGroup joined = await host.Node.JoinAsync(group, options);
        return new Listener(host, joined, joined.Subscribe(Blobs, buffer));
    }

    /// <summary>Starts listeners that read at once, and waits until all know each other.</summary>
    public static async Task<Listener[]> StartManyAsync(TestCluster cluster, int count, GroupOptions? options = null)
    {
        Listener[] all = new Listener[count];
        for (int i = 0; i < count; i++)
        {
            all[i] = await StartAsync(cluster, options);
            _ = all[i].ReadAsync(cluster);
        }

        await cluster.UntilAsync(() => all.All(one => one.Group.View.Members.Count == count));
        await cluster.DelayAsync(Seconds(1));
        return all;
    }

    public async Task ReadAsync(TestCluster cluster, double perSecond = double.PositiveInfinity)
    {
        double owed = 0;
        await foreach (Rumor<ReadOnlyMemory<byte>> rumor in Subscription)
        {
            Received++;
            LastHops = rumor.Hops;
            owed += 1 / perSecond;
            if (owed >= 0.02)
            {
                await Task.Delay(Seconds(owed), cluster.Clock);
                owed = 0;
            }
        }
    }

    public async Task PublishAsync(int count, int bytes)
    {
        for (int i = 0; i < count; i++)
        {
            await Group.GossipAsync(Blobs, new byte[bytes]);
        }
    }
}
