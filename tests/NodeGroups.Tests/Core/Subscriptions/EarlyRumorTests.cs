using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Tests;

/// <summary>A node is a member before its program can subscribe: what comes between is not lost.</summary>
internal sealed class EarlyRumorTests
{
    private static readonly Topic<int> s_news = Topic.Create<int>("news");
    private static readonly Topic<int> s_mark = Topic.Create<int>("mark");

    [Test]
    public async Task First_subscription_should_get_in_order_what_came_before_it_and_later_ones_should_not()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        IGroup from = await nodes[0].JoinAsync("readers", cancellationToken: cluster.Token);
        IGroup to = await nodes[1].JoinAsync("readers", cancellationToken: cluster.Token);
        await from.WaitForMembersAsync(2, cluster.Token);
        await using ISubscription<int> marks = to.Subscribe(s_mark);
        await PublishAsync(1, 2, 3);
        await using ISubscription<int> first = to.Subscribe(s_news);
        await using ISubscription<int> second = to.Subscribe(s_news);
        await PublishAsync(4);
        Assert.That(await ReadAsync(first, 4), Is.EqualTo(new[] { 1, 2, 3, 4 }));
        Assert.That(await ReadAsync(second, 1), Is.EqualTo(new[] { 4 }));

        await first.DisposeAsync();
        await second.DisposeAsync();
        await PublishAsync(5);
        await using ISubscription<int> third = to.Subscribe(s_news);
        await PublishAsync(6);
        Assert.That(await ReadAsync(third, 1), Is.EqualTo(new[] { 6 }));

        // The mark takes the same way, so what was published before has come.
        async Task PublishAsync(params int[] values)
        {
            foreach (int value in values)
            {
                await from.GossipAsync(s_news, value, cluster.Token);
            }

            await from.GossipAsync(s_mark, 0, cluster.Token);
            await ReadAsync(marks, 1);
        }

        async Task<List<int>> ReadAsync(ISubscription<int> subscription, int count)
        {
            List<int> read = [];
            await foreach (Rumor<int> rumor in subscription.WithCancellation(cluster.Token))
            {
                read.Add(rumor.Value);
                if (read.Count == count)
                {
                    break;
                }
            }

            return read;
        }
    }

    [Test]
    public async Task First_subscription_should_get_what_arrives_while_it_is_made_when_it_holds_publishers()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        GroupOptions options = new() { SlowReceivers = SlowReceiverPolicy.HoldPublishers };
        IGroup group = await node.JoinAsync("readers", options, cluster.Token);
        for (int i = 1; i <= 3; i++)
        {
            await group.GossipAsync(s_news, i, cluster.Token);
        }

        // The loop reads this one when it is next posted to: by the subscription, which is behind from the start.
        PublishRumor fourth = new(0, group.Name, RumorKind.Message, s_news.Name, s_news.Format.Write(4));
        await node.Runtime.PostAsync([Input.Of(fourth)], cluster.Token);
        await using ISubscription<int> first = group.Subscribe(s_news, new SubscriptionOptions { BufferLimit = 4 });
        Task last = group.GossipAsync(s_news, 5, cluster.Token).AsTask();
        List<int> read = [];
        await foreach (Rumor<int> rumor in first.WithCancellation(cluster.Token))
        {
            read.Add(rumor.Value);
            if (rumor.Value == 5)
            {
                break;
            }
        }

        Assert.That(read, Is.EqualTo(new[] { 1, 2, 3, 4, 5 }));
        await last;
    }

    [Test]
    public async Task Early_rumors_should_go_when_their_time_is_over_though_none_comes_any_more()
    {
        FakeTimeProvider time = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha", options => options.TimeProvider = time);
        for (int i = 0; i < 10; i++)
        {
            await node.All.GossipAsync(s_news, i, cluster.Token);
        }

        node.Runtime.CatchUp();
        Assert.That(node.Context.Subscriptions.Kept, Is.EqualTo((10, 0)));
        await AdvanceAsync(node, time, 1.5 * node.Context.Options.Gossip.Retention);
        Assert.That(node.Context.Subscriptions.Kept, Is.EqualTo((0, 0)));
    }

    [Test]
    public async Task Topics_should_be_forgotten_after_the_retention_without_a_subscriber()
    {
        FakeTimeProvider time = new();
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha", options => options.TimeProvider = time);
        TimeSpan retention = node.Context.Options.Gossip.Retention;
        for (int i = 0; i < 100; i++)
        {
            await node.All.Subscribe(Topic.Create<int>($"request.{i}")).DisposeAsync();
        }

        await node.All.Subscribe(s_news).DisposeAsync();
        Assert.That(node.Context.Subscriptions.Kept, Is.EqualTo((0, 101)));
        await AdvanceAsync(node, time, 0.9 * retention);
        await node.All.GossipAsync(s_news, 1, cluster.Token);
        await AdvanceAsync(node, time, 0.9 * retention);
        Assert.That(node.Context.Subscriptions.Kept, Is.EqualTo((0, 1)), "news still come");
        await AdvanceAsync(node, time, 0.9 * retention);
        Assert.That(node.Context.Subscriptions.Kept, Is.EqualTo((0, 0)));
    }

    [Test]
    public void Early_rumors_should_be_bounded_like_those_retained()
    {
        FakeTimeProvider time = new();
        EarlyRumors early =
            new(new GossipSettings { RetainedRumorsLimit = 3, RetainedBytesLimit = 100 }, time);
        GroupName group = new("readers");
        for (int i = 1; i <= 4; i++)
        {
            early.Add(Create((ulong)i, 10));
        }

        Assert.That(early.Take(group, "news").Select(rumor => rumor.Sequence), Is.EqualTo(new ulong[] { 2, 3, 4 }));
        early.Add(Create(5, 60));
        early.Add(Create(6, 60));
        Assert.That(early.Take(group, "other"), Is.Empty);
        Assert.That(early.Take(group, "news").Select(rumor => rumor.Sequence), Is.EqualTo(new ulong[] { 6 }));
        early.Add(Create(7, 1));
        time.Advance(TimeSpan.FromMinutes(2));
        Assert.That(early.Take(group, "news"), Is.Empty);

        RumorMessage Create(ulong sequence, int bytes) =>
            new(group, NodeId.None, sequence, 0, RumorKind.Message, "news", new byte[bytes]);
    }

    [Test]
    public async Task Busy_topic_should_not_displace_a_quiet_one_and_its_first_subscription_should_count_evictions()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        int limit = node.Context.Options.Gossip.RetainedRumorsLimit;
        for (int i = 0; i < 10 + limit; i++)
        {
            await node.All.GossipAsync(i < 10 ? s_news : s_mark, i, cluster.Token);
        }

        node.Runtime.CatchUp();
        await using ISubscription<int> quiet = node.All.Subscribe(s_news);
        await using ISubscription<int> busy = node.All.Subscribe(s_mark);
        await using ISubscription<int> second = node.All.Subscribe(s_mark);

        Assert.That((quiet.Dropped, busy.Dropped, second.Dropped), Is.EqualTo((0, 10, 0)));
        Assert.That(
            await quiet.Take(10).Select(static rumor => rumor.Value).ToArrayAsync(cluster.Token),
            Is.EqualTo(Enumerable.Range(0, 10)));
        Rumor<int> oldest = await busy.FirstAsync(cluster.Token);
        Assert.That((oldest.Value, oldest.DroppedBefore), Is.EqualTo((20, 10)));
    }

    [Test]
    public void Topic_that_is_largest_by_bytes_should_be_evicted_and_counted_for_the_retention()
    {
        FakeTimeProvider time = new();
        GossipSettings settings = new() { RetainedRumorsLimit = 100, RetainedBytesLimit = 100 };
        EarlyRumors early = new(settings, time);
        foreach ((string topic, int bytes) in new[] { ("small", 1), ("small", 1), ("large", 99), ("huge", 200) })
        {
            early.Add(new RumorMessage("g", NodeId.None, 1, 0, RumorKind.Message, topic, new byte[bytes]));
        }

        Assert.That(early.Take("g", "small"), Has.Count.EqualTo(2));
        Assert.That((early.TakeEvicted(new TopicKey("g", "large")), early.IsEmpty), Is.EqualTo((1, false)));
        time.Advance(2 * settings.Retention);
        early.Expire();
        Assert.That(early.IsEmpty, Is.True);
    }

    /// <summary>Two origins publish in turns, alone and in runs, and the oldest rumors are evicted from within a run.</summary>
    [Test]
    public void Stream_should_be_kept_as_it_has_arrived([Values(1, 7, 500, 2000)] int limit)
    {
        FakeTimeProvider time = new();
        EarlyRumors early = new(new GossipSettings { RetainedRumorsLimit = limit }, time);
        NodeId[] origins = [new(1, 1), new(2, 2)];
        List<RumorMessage> all = [];
        for (int i = 0; i < 1000; i++)
        {
            byte[] payload = [.. Enumerable.Repeat((byte)i, i % 97 == 0 ? 5000 : i % 600)];
            RumorMessage rumor = new("g", origins[i / 300 % 2], (ulong)i + 1, Hops: 1 + (i / 450), RumorKind.Message, "news", payload);
            all.Add(rumor);
            if (i % 2 == 0 || payload.Length > 600)
            {
                early.Add(rumor);
            }
            else
            {
                byte[] payloads = [(byte)payload.Length, (byte)(payload.Length >> 8), .. payload];
                early.Add(new RumorRun(rumor with { Payload = default }, Count: 1, payloads));
            }
        }

        Assert.That(early.Take("g", "news").Select(Describe), Is.EqualTo(all.TakeLast(limit).Select(Describe)));
        Assert.That((early.TakeEvicted(new TopicKey("g", "news")), early.IsEmpty), Is.EqualTo((Math.Max(0, 1000 - limit), true)));

        static string Describe(RumorMessage rumor) => $"{rumor.Id} {rumor.Hops} {Convert.ToHexString(rumor.Payload.Span)}";
    }

    /// <summary>Advances once the node has delivered what was published. It does so in steps, as a timer that is set again
    /// counts from when it fired.</summary>
    private static async Task AdvanceAsync(Node node, FakeTimeProvider time, TimeSpan by)
    {
        node.Runtime.CatchUp();
        for (int step = 0; step < 20; step++)
        {
            await time.AdvanceAndFireAsync(by / 20);
        }
    }
}
