using Microsoft.Extensions.Time.Testing;
using NodeGroups.Delivery;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Tests;

/// <summary>An allocation fails on a node's loop while the node stores or delivers a message.</summary>
internal sealed class FailedDeliveryTests
{
    private static readonly Topic<int> s_news = Topic.Create<int>("news");
    private static readonly Peer s_origin = new(new NodeId(1, 1), NodeAddress.Loopback(1));
    private static readonly LossReport s_warning = new() { MayHaveLostMore = true };

    [Test]
    public async Task Subscription_should_get_the_messages_or_a_report_whichever_copy_fails(
        [Values] bool isBehindGap, [Values] bool subscribesLater)
    {
        bool hasFailed = true;
        for (int access = 1; hasFailed; access++)
        {
            await using MemoryCluster cluster = new();
            Node node = await cluster.StartAsync("node", options => options.TimeProvider = new FakeTimeProvider());
            ISubscription<int>? subscription = subscribesLater ? null : node.All.Subscribe(s_news);
            using FailingPayload payloads = new([1, 0, (byte)'3', 1, 0, (byte)'4'], access);
            RumorRun run = new(Message(3), 2, payloads.Memory);

            await ReceiveAsync(node, Message(1), Message(5));
            await ReceiveAsync(node, isBehindGap ? [run, Message(2)] : [Message(2), run]);
            await ReceiveAsync(node, new RumorRun(Message(3), 2, new byte[] { 1, 0, (byte)'3', 1, 0, (byte)'4' }));
            await ReceiveAsync(node, Message(6));

            hasFailed = payloads.HasFailed;
            (int[] values, LossReport[] reports) = await EndAsync(node, subscription ?? node.All.Subscribe(s_news));
            Assert.That(values, Is.Ordered.And.Unique.And.SupersetOf(new[] { 1, 2, 5, 6 }), $"access {access}");
            Assert.That(values.Length == 6 || reports.Contains(s_warning), $"Access {access} lost messages silently.");
            Assert.That(hasFailed || reports.Length == 0, "A healthy node reported a loss.");
        }
    }

    [Test]
    public async Task Failure_of_one_subscription_should_not_affect_the_messages_of_another()
    {
        FailingClock clock = new();
        await using MemoryCluster cluster = new();
        NodeOptions options = cluster.Options("node");
        options.TimeProvider = clock;

        // The node catches the exceptions of an application's clock, but not those of its platform's.
        StartPlan plan = new() { Platform = new PlatformWithClock(clock) };
        await using Node node = await NodeStart.RunAsync(options, plan, cluster.Token);
        ISubscription<int> full = node.All.Subscribe(s_news, new SubscriptionOptions { BufferLimit = 3 });
        ISubscription<int> roomy = node.All.Subscribe(s_news);
        await ReceiveAsync(node, Message(1), Message(2), Message(3));

        // The first overflow reads the clock for its log entry, after the message has been buffered.
        clock.FailOnThisThread();
        node.Runtime.Effects.DeliverRumor(Message(4));
        node.Runtime.Effects.DeliverRumor(Message(5));
        node.Runtime.CatchUp();

        (int[] values, LossReport[] reports) = await EndAsync(node, full);
        Assert.That(values, Is.EqualTo([3, 4, 5]));
        Assert.That(reports.Single().MayHaveLostMore, Is.True);
        Assert.That((await EndAsync(node, roomy)).Values, Is.EqualTo([1, 2, 3, 4, 5]));
    }

    [Test]
    public async Task Gossiped_calls_that_cannot_be_delivered_should_be_counted()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("node", options => options.TimeProvider = new FakeTimeProvider());
        using FailingPayload payloads = new([1, 0, (byte)'1', 1, 0, (byte)'2']);

        node.Runtime.Effects.DeliverRun(
            new RumorRun(Message(1) with { Kind = RumorKind.Invocation }, 2, payloads.Memory));

        Assert.That((node.Context.Dispatcher.Dropped, node.Runtime.Failures.Count), Is.EqualTo((2, 1)));
    }

    [Test]
    public void Early_rumors_should_stay_usable_after_the_first_rumors_of_topics_have_failed()
    {
        EarlyRumors early = new(new GossipSettings { RetainedRumorsLimit = 1 }, new FakeTimeProvider());
        foreach (string topic in new[] { "a", "b" })
        {
            using FailingPayload payload = new([7]);
            RumorMessage failing = Message(1) with { Topic = topic, Payload = payload.Memory };
            Assert.That(() => early.Add(failing), Throws.InstanceOf<OutOfMemoryException>());
        }

        early.Add(Message(2));
        early.Add(Message(3));

        Assert.That(early.Take(GroupName.All, "news").Select(static rumor => rumor.Sequence), Is.EqualTo([3]));
    }

    private static RumorMessage Message(byte number) =>
        new(GroupName.All, s_origin.Id, number, 1, RumorKind.Message, "news", new[] { (byte)('0' + number) });

    private static async Task ReceiveAsync(Node node, params GossipEnvelope[] messages)
    {
        await node.Runtime.PostAsync([.. messages.Select(message => Input.Of(s_origin, message))], default);
        node.Runtime.CatchUp();
    }

    /// <summary>Stops the node, and returns all that a subscription has received.</summary>
    private static async Task<(int[] Values, LossReport[] Reports)> EndAsync(Node node, ISubscription<int> subscription)
    {
        await node.DisposeAsync();
        int[] values = await subscription.Select(static rumor => rumor.Value).ToArrayAsync();
        return (values, await subscription.WatchLossAsync().ToArrayAsync());
    }

    private sealed class FailingClock : FakeTimeProvider
    {
        private int _thread;

        /// <summary>Lets this thread's next reading fail.</summary>
        public void FailOnThisThread() => _thread = Environment.CurrentManagedThreadId;

        public override long GetTimestamp()
        {
            if (_thread == Environment.CurrentManagedThreadId)
            {
                _thread = 0;
                throw NoMemory.Create();
            }

            return base.GetTimestamp();
        }
    }
}
