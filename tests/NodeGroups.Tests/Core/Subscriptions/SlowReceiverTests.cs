using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Tests;

public sealed class SlowReceiverTests
{
    private static readonly Topic<int> Numbers = Topic.Create("numbers", TestJson.Default.Int32);
    private static readonly SubscriptionOptions Hundred = new() { BufferLimit = 100 };

    [Test]
    public async Task A_publication_should_wait_for_a_slow_reader_if_the_group_is_set_to()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        GroupOptions options = new() { SlowReceivers = SlowReceiverPolicy.HoldPublishers };
        IGroup group = await node.JoinAsync("held", options, cluster.Token);
        await using ISubscription<int> subscription = group.Subscribe(Numbers, Hundred);
        for (int i = 0; i < 75; i++)
        {
            await group.GossipAsync(Numbers, i, cluster.Token);
        }

        Task<RumorId> held = group.GossipAsync(Numbers, 75, cluster.Token).AsTask();
        await node.JoinAsync("later", null, cluster.Token);
        Assert.That(held.IsCompleted, Is.False);
        Assert.That(node.Measured.Counters.PublicationsHeld, Is.EqualTo(1));
        List<int> seen = [];
        await foreach (Rumor<int> rumor in subscription.WithCancellation(cluster.Token))
        {
            seen.Add(rumor.Value);
            if (seen.Count == 76)
            {
                break;
            }
        }

        Assert.That((await held).Sequence, Is.EqualTo(76));
        Assert.That(seen, Is.EqualTo(Enumerable.Range(0, 76)));
        Assert.That(subscription.Dropped, Is.Zero);
    }

    [Test]
    public async Task A_burst_should_wait_for_the_reader()
    {
        const int burst = 10_000;
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        await using ISubscription<int> subscription = node.All.Subscribe(Numbers);
        for (int i = 0; i < burst; i++)
        {
            await node.All.GossipAsync(Numbers, i, cluster.Token);
        }

        int next = 0;
        await foreach (Rumor<int> rumor in subscription.WithCancellation(cluster.Token))
        {
            Assert.That(rumor.Value, Is.EqualTo(next++));
            if (next == burst)
            {
                break;
            }
        }
    }

    [Test]
    public async Task A_rumor_should_count_those_dropped_before_it()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        await using ISubscription<int> subscription = node.All.Subscribe(Numbers, Hundred);
        for (int i = 0; i < 130; i++)
        {
            await node.All.GossipAsync(Numbers, i, cluster.Token);
        }

        List<(int Value, long Dropped)> seen = [];
        await foreach (Rumor<int> rumor in subscription.WithCancellation(cluster.Token))
        {
            seen.Add((rumor.Value, rumor.DroppedBefore));
            if (seen.Count == 100)
            {
                break;
            }
        }

        Assert.That(seen[0], Is.EqualTo((30, 30L)));
        Assert.That(seen.Skip(1).Sum(s => s.Dropped), Is.Zero);
        Assert.That(subscription.Dropped, Is.EqualTo(30));
    }

    [Test]
    public async Task A_subscription_that_holds_publishers_should_have_room_for_what_is_under_way()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        GroupOptions options = new() { SlowReceivers = SlowReceiverPolicy.HoldPublishers };
        IGroup group = await node.JoinAsync("held", options, cluster.Token);
        await using ISubscription<int> subscription = group.Subscribe(Numbers, Hundred);
        RumorMessage rumor = new(
            group.Name, node.Id, Sequence: 1, Hops: 1, RumorKind.Message, Numbers.Name, Numbers.Format.Write(1));
        for (int i = 0; i < 100 + Subscription.InFlightLimit; i++)
        {
            node.Context.Subscriptions.Deliver(rumor);
        }

        Assert.That(subscription.Dropped, Is.Zero);
        node.Context.Subscriptions.Deliver(rumor);
        Assert.That((subscription.Dropped, node.GetStatus().Totals.RumorsDropped), Is.EqualTo((1, 1)));
    }

    [Test]
    public async Task Disposed_subscription_should_release_publishers()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha", o => o.GroupDefaults = new GroupOptions
        {
            SlowReceivers = SlowReceiverPolicy.HoldPublishers,
        });
        ISubscription<int> subscription = node.All.Subscribe(Numbers, Hundred);
        for (int i = 0; i < 75; i++)
        {
            await node.All.GossipAsync(Numbers, i, cluster.Token);
        }

        Task<RumorId> held = node.All.GossipAsync(Numbers, 75, cluster.Token).AsTask();
        await subscription.DisposeAsync();
        Assert.That((await held).Sequence, Is.EqualTo(76));
    }
    [Test]
    public async Task A_disposed_subscription_should_not_hold_publishers_when_a_rumor_still_reaches_it()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        GroupOptions options = new() { SlowReceivers = SlowReceiverPolicy.HoldPublishers };
        IGroup group = await node.JoinAsync("held", options, cluster.Token);
        ISubscription<int> subscription = group.Subscribe(Numbers, new SubscriptionOptions { BufferLimit = 4 });
        for (int i = 0; i < 3; i++)
        {
            await group.GossipAsync(Numbers, i, cluster.Token);
        }

        await subscription.DisposeAsync();
        RumorMessage late = new(
            group.Name, node.Id, Sequence: 9, Hops: 1, RumorKind.Message, Numbers.Name, Numbers.Format.Write(1));
        ((Subscription)subscription).Offer(late);
        ((Subscription)subscription).UpdatePressure();
        await group.GossipAsync(Numbers, 3, cluster.Token);
        Assert.That(node.Measured.Counters.PublicationsHeld, Is.Zero);
    }
    [Test]
    public async Task A_slow_reader_should_hold_publishers_in_a_group_that_its_node_has_left_and_joined_again()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        GroupOptions options = new() { SlowReceivers = SlowReceiverPolicy.HoldPublishers };
        IGroup first = await node.JoinAsync("held", options, cluster.Token);
        await using ISubscription<int> subscription = first.Subscribe(Numbers, Hundred);
        for (int i = 0; i < 75; i++)
        {
            await first.GossipAsync(Numbers, i, cluster.Token);
        }

        await first.DisposeAsync();
        IGroup again = await node.JoinAsync("held", options, cluster.Token);
        Task<RumorId> held = again.GossipAsync(Numbers, 75, cluster.Token).AsTask();
        await node.JoinAsync("later", null, cluster.Token);
        Assert.That((held.IsCompleted, node.Measured.Counters.PublicationsHeld), Is.EqualTo((false, 1)));
        await subscription.DisposeAsync();
        await held;
    }
}
