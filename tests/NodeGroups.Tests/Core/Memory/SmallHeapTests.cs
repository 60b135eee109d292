using Microsoft.Extensions.Logging.Abstractions;
using NodeGroups.Channels;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Tests;

internal sealed class SmallHeapTests
{
    private const int Heap = 8 << 20;
    private const int RowBytes = 20_000;
    private const int LimitTooHigh = 1072;
    private const int SmallHeap = 1074;

    private static readonly Topic<ReadOnlyMemory<byte>> s_rows = Topic.CreateBytes("rows");

    [Test]
    public void Large_heap_and_chosen_limits_should_have_no_shares([Values] bool isLarge)
    {
        NodeOptions options = isLarge ? new() : new()
        {
            Gossip = new() { RetainedBytesLimit = 40 << 20, Large = new() { BytesLimit = 200 << 20 } },
            Transport = new() { SendQueueBytes = 9 << 20, ReceiveQueueBytes = 60 << 20 },
            HandlerQueueLimit = 20_000,
        };
        long heap = isLarge ? 2L << 30 : Heap;
        HeapBudget budget = new(heap, options, NullLogger.Instance);

        long?[] shares =
        [
            budget.Retention, budget.LargeMessages, budget.HandlerQueue, budget.WaitingFrames, budget.WaitingCallFrames,
        ];
        Assert.That(shares, Is.All.Null);
        Assert.That(HeapBudget.Fit(options.Transport, heap), Is.SameAs(options.Transport));
    }

    [TestCase(0, Heap / 8 * 3)]
    [TestCase(Heap / 4, Heap / 4)]
    [TestCase(Heap, Heap / 8)]
    public void Waiting_calls_should_share_half_of_the_heap_with_the_cache(int cacheBytes, int expected) =>
        Assert.That(
            new HeapBudget(Heap, new(), NullLogger.Instance) { CacheBytes = cacheBytes }.WaitingCallFrames,
            Is.EqualTo(expected));

    [TestCase(Heap / 2, 3)]
    [TestCase(Heap / 4 * 3, 1)]
    public void Waiting_calls_should_shrink_when_the_heap_is_nearly_full(int liveBytes, int eighths)
    {
        PlatformWithClock platform = new(TimeProvider.System) { LiveBytes = liveBytes };
        WaitingCallFrames frames = new(new HeapBudget(Heap, new(), NullLogger.Instance), platform);
        List<CancellationToken> sends = [];

        for (int i = 0; i < 100; i++)
        {
            CancellationTokenSource pushedOut = new();
            sends.Add(pushedOut.Token);
            _ = frames.SendAsync(
                default, Heap / 64, static () => new ValueTask(new TaskCompletionSource().Task), pushedOut).AsTask();
        }

        Assert.That(sends.Count(static send => !send.IsCancellationRequested), Is.EqualTo(8 * eighths));
    }

    [Test]
    public async Task Stopped_readers_should_share_the_heap_and_leave_room_for_others()
    {
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        await using Node node = await StartAsync(cluster, log);
        Topic<ReadOnlyMemory<byte>>[] topics = [Topic.CreateBytes("a"), Topic.CreateBytes("b"), Topic.CreateBytes("c")];
        ISubscription<ReadOnlyMemory<byte>>[] stopped = Array.ConvertAll(topics, topic => node.All.Subscribe(topic));
        await using ISubscription<ReadOnlyMemory<byte>> chosen = node.All.Subscribe(topics[0], new() { BufferBytesLimit = Heap });
        await using ISubscription<ReadOnlyMemory<byte>> healthy = node.All.Subscribe(s_rows);
        await using ISubscription<ReadOnlyMemory<byte>> alsoHealthy = node.All.Subscribe(s_rows);

        foreach (Topic<ReadOnlyMemory<byte>> topic in topics)
        {
            await PublishAsync(node.All, topic, count: 200);
        }

        await PublishAsync(node.All, s_rows, count: 70);
        await node.FlushLogAsync();

        Assert.That((670 - stopped.Sum(static one => one.Dropped)) * RowBytes, Is.EqualTo(Heap / 4).Within(5).Percent);
        Assert.That(new[] { chosen.Dropped, healthy.Dropped, alsoHealthy.Dropped }, Is.All.Zero);
        Assert.That(log.Has(SmallHeap), Is.True);
    }

    [Test]
    public async Task Message_above_all_shares_should_arrive_between_others_without_a_warning()
    {
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        await using Node node = await StartAsync(cluster, log);
        await using ISubscription<ReadOnlyMemory<byte>> subscription = node.All.Subscribe(s_rows);

        await PublishAsync(node.All, s_rows, count: 5);
        await node.All.GossipAsync(s_rows, new byte[Heap / 2]);
        await PublishAsync(node.All, s_rows, count: 5);
        await node.FlushLogAsync();

        Assert.That(node.Context.Subscriptions.Unread, Is.EqualTo(11));
        Assert.That(log.Has(SmallHeap) || log.Has(LimitTooHigh), Is.False);
    }

    [Test]
    public async Task Reader_should_hold_publishers_early_and_lose_nothing()
    {
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        await using Node node = await StartAsync(cluster, log);
        IGroup group = await node.JoinAsync("held", new GroupOptions { SlowReceivers = SlowReceiverPolicy.HoldPublishers });
        await using ISubscription<ReadOnlyMemory<byte>> subscription = group.Subscribe(s_rows);

        // The first message moves the mark, and the second finds it passed.
        await group.GossipAsync(s_rows, new byte[Heap / 8]);
        await PublishAsync(group, s_rows, count: 1);
        node.Runtime.CatchUp();
        Assert.That(((Subscription)subscription).IsBehind, Is.True);

        Task publishing = PublishAsync(group, s_rows, count: 298);
        await subscription.Take(300).CountAsync(cluster.Token);
        await publishing;
        Assert.That(subscription.Dropped, Is.Zero);
    }

    [Test]
    public async Task Messages_without_a_subscription_should_keep_their_share()
    {
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        await using Node node = await StartAsync(cluster, log);

        await PublishAsync(node.All, s_rows, count: 200);
        await node.FlushLogAsync();

        Assert.That(node.Context.Subscriptions.Kept.Rumors, Is.EqualTo(Heap / 8 / RowBytes));
        Assert.That(log.Has(SmallHeap), Is.True);
    }

    [Test]
    public async Task Gossiped_calls_behind_a_stuck_handler_should_keep_their_share()
    {
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        await using Node node = await StartAsync(cluster, log);
        RpcMethod<string, int> method = RpcMethod.Create<string, int>("store");
        TaskCompletionSource<int> released = new(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Handle(method, async (_, _, _) => await released.Task);

        for (int i = 0; i < 400; i++)
        {
            await node.All.GossipCallAsync(method, new string('x', RowBytes));
        }

        int waiting = node.Context.Dispatcher.Waiting;
        released.SetResult(0);
        Assert.That(waiting, Is.EqualTo((Heap / 8 / RowBytes) + 1));
    }

    [TestCase("store", 20_000, 10)]
    [TestCase("store", 1000, 0)]
    [TestCase("nodegroups.channel", 20_000, 0)]
    public void Caller_should_let_the_loop_catch_up_with_large_arguments(string method, int bytes, int expected)
    {
        int catchUps = 0;
        ArgumentBackpressure arguments = new(limit: 10 * bytes, () => catchUps++);

        for (int i = 0; i < 100; i++)
        {
            arguments.OnPosted(new OutgoingCall(default, default, method, new byte[bytes], TimeSpan.FromSeconds(1)));
        }

        Assert.That(catchUps, Is.EqualTo(expected));
    }

    [Test]
    public async Task Stalled_members_of_channels_should_share_their_part()
    {
        EqualShares shares = new(6 << 20);
        ChannelOutbox[] outboxes = [.. Enumerable.Range(0, 3).Select(_ => CreateOutbox(shares))];
        Array.ForEach(outboxes, static outbox => outbox.SetStalled(true));

        for (int i = 0; i < 900; i++)
        {
            await outboxes[i % 3].SendAsync(new byte[RowBytes], isExpendable: false, CancellationToken.None);
        }

        Assert.That(outboxes.Sum(static outbox => outbox.Discard()) * RowBytes, Is.EqualTo(6 << 20).Within(5).Percent);
        Assert.That(shares.FindLimit(counted: 0), Is.EqualTo(6 << 20));
    }

    [Test]
    public async Task Member_of_a_channel_should_use_what_the_others_leave_of_their_share()
    {
        EqualShares shares = new(8 << 20);
        List<ChannelOutbox> outboxes = [];
        foreach (int rows in (int[])[60, 60, 250])
        {
            outboxes.Add(CreateOutbox(shares));
            outboxes[^1].SetStalled(true);
            for (int i = 0; i < rows; i++)
            {
                await outboxes[^1].SendAsync(new byte[RowBytes], isExpendable: false, CancellationToken.None);
            }
        }

        Assert.That(outboxes.Select(static outbox => outbox.Discard()), Is.EqualTo([60, 60, 250]));
    }

    private static ChannelOutbox CreateOutbox(EqualShares shares) =>
        new(ChannelLimits.BatchBytes, lagLimit: null, TimeProvider.System, shares, static _ => { });

    private static ValueTask<Node> StartAsync(MemoryCluster cluster, AwaitedLog log)
    {
        NodeOptions options = cluster.Options("node");
        options.LoggerFactory = log;
        return NodeStart.RunAsync(options, new StartPlan { Platform = new PlatformWithClock(TimeProvider.System) { Heap = Heap } }, cluster.Token);
    }

    private static async Task PublishAsync(IGroup group, Topic<ReadOnlyMemory<byte>> topic, int count)
    {
        for (int i = 0; i < count; i++)
        {
            await group.GossipAsync(topic, new byte[RowBytes]);
        }
    }
}
