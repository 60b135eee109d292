using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Delivery;

namespace NodeGroups.Testing.Tests;

/// <summary>The subscribers of <c>AddNodeGroupsSubscriber</c>, from the application's start to its stop.</summary>
internal sealed class SubscriberTests
{
    [Test]
    public Task Subscribers_should_each_get_all_in_order_and_survive_an_exception() => TestCluster.RunAsync(1, static async cluster =>
    {
        INode publisher = (await cluster.StartAsync("publisher")).Node;
        List<string> second = [];
        TestHost web = await cluster.StartAsync("web", host => AddDesk(host).AddNodeGroupsSubscriber(
            Desk.News, (INode _, Rumor<string> news, CancellationToken _) => Task.Run(() => second.Add(news.Value), CancellationToken.None)));

        await publisher.All.GossipAsync(Desk.News, "slow");
        RumorId bad = await publisher.All.GossipAsync(Desk.News, "bad");
        await publisher.All.GossipAsync(Desk.News, "next");
        await cluster.DelayAsync(Seconds(1));
        Assert.That(second, Is.EqualTo(["slow", "bad", "next"]));
        await cluster.DelayAsync(Seconds(5));

        Assert.That(web.Get<List<string>>(), Is.EqualTo(["slow", "slow done", "disposed", "bad", "disposed", "next", "disposed"]));
        Assert.That(
            cluster.Transcript,
            Has.One.Contains($"The subscriber Desk of topic news threw an exception while processing message {bad}"));
        Assert.That(web.IsRunning, Is.True);
    });

    [Test]
    public Task Subscriber_should_get_what_came_during_the_start_and_leave_all_to_the_first_subscription(
        [Values] bool includesHistory, [Values("all", "orders")] string group) =>
        TestCluster.RunAsync(1, (includesHistory, group), static async (cluster, arguments) =>
        {
            INode publisher = (await cluster.StartAsync("publisher")).Node;
            IGroup published = arguments.Item2 == "all" ? publisher.All : await publisher.JoinAsync(arguments.Item2);
            await published.GossipAsync(Desk.News, "history");
            await cluster.DelayAsync(Seconds(1));
            Task<TestHost> starting = cluster.StartAsync("web", host =>
            {
                AddDesk(host, options => (options.IncludesHistory, options.Group) = arguments);
                Desk.WarmUp(host, seconds: 5);
            });
            await cluster.DelayAsync(Seconds(2));
            await published.GossipAsync(Desk.News, "early");
            await cluster.DelayAsync(Seconds(1));
            Assert.That(Desk.JournalOf(cluster.Hosts[1]), Is.Empty);

            TestHost web = await starting;
            await published.GossipAsync(Desk.News, "late");
            await cluster.DelayAsync(Seconds(1));
            await using ISubscription<string> first = web.Node.Groups.Find(arguments.Item2)!.Subscribe(Desk.News);

            Assert.That(Desk.JournalOf(web), Is.EqualTo(arguments.Item1 ? ["history", "early", "late"] : new[] { "early", "late" }));
            Assert.That(
                await first.Take(3).Select(static news => (news.Value, news.IsHistory)).ToArrayAsync(),
                Is.EqualTo([("history", true), ("early", false), ("late", false)]));
        });

    [Test]
    public Task What_a_cut_has_delayed_should_be_no_history_and_what_it_has_lost_should_be_reported_between_messages() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost publisher = await cluster.StartAsync("publisher");
            TestHost web = await cluster.StartAsync("web", static host => AddDesk(host, static options =>
                options.OnLoss = static (desk, report, stop) => desk.WriteAsync(report.Lost > 0 ? "slow loss" : "bad", stop)));
            await cluster.DelayAsync(Seconds(5));
            cluster.Cut(publisher, web);
            await publisher.Node.All.GossipAsync(Desk.News, "lost");
            await cluster.DelayAsync(Seconds(70));
            await publisher.Node.All.GossipAsync(Desk.News, "slow news");
            await cluster.DelayAsync(Seconds(10));

            cluster.Heal();
            await cluster.DelayAsync(Seconds(40));

            Assert.That(
                Desk.JournalOf(web).Where(static line => line != "bad"),
                Is.EqualTo(["slow loss", "slow loss done", "slow news", "slow news done"])
                    .Or.EqualTo(new[] { "slow news", "slow news done", "slow loss", "slow loss done" }));
            Assert.That(
                cluster.Transcript,
                Has.One.Contains(
                    "0 messages were dropped because the subscriber was too slow, "
                    + "and up to 1 never reached this node"));
            Assert.That(
                cluster.Transcript,
                Has.Some.Contains("OnLoss callback of the subscriber Desk of topic news threw an exception."));
        });

    [TestCase(3, 0)]
    [TestCase(25, 1)]
    [TestCase(80, 1)]
    public Task Each_pause_that_ends_in_a_death_should_be_reported_once(int seconds, int reports) =>
        TestCluster.RunAsync(1, (seconds, reports), static async (cluster, arguments) =>
        {
            int deaths = 0;
            await cluster.StartAsync("one");
            await cluster.StartAsync("two");
            TestHost web = await cluster.StartAsync("web", host => AddDesk(host, options =>
                options.OnLoss = (_, report, _) => report.WasDeclaredDead ? Task.FromResult(++deaths) : Task.CompletedTask));
            await cluster.DelayAsync(Seconds(5));

            for (int pauses = 1; pauses <= 2; pauses++)
            {
                cluster.Pause(web, Seconds(arguments.Item1));
                await cluster.DelayAsync(Seconds(arguments.Item1 + 120));

                Assert.That(deaths, Is.EqualTo(pauses * arguments.Item2));
            }
        });

    [Test]
    [Category("Slow")]
    public Task Slow_subscriber_should_report_its_drops_unless_its_group_holds_publishers([Values] bool holds) =>
        TestCluster.RunAsync(1, holds, static async (cluster, holds) =>
        {
            const int Count = 140_000;
            GroupOptions options = new() { SlowReceivers = holds ? SlowReceiverPolicy.HoldPublishers : default };
            IGroup orders = await (await cluster.StartAsync("publisher")).Node.JoinAsync("orders", options);
            long received = 0;
            long dropped = 0;
            TestHost web = await cluster.StartAsync("web", host => host.Services.AddNodeGroupsSubscriber(
                Desk.News,
                (TimeProvider time, Rumor<string> _, CancellationToken stop) => ++received % 100 == 0 ? Task.Delay(Seconds(0.1), time, stop) : Task.CompletedTask,
                subscriber =>
                {
                    subscriber.Group = "orders";
                    subscriber.OnLoss = (_, report, _) => Task.FromResult(dropped += report.Dropped);
                }));

            // The options come after the subscriber's own join.
            await web.Node.JoinAsync("orders", options);
            await orders.WaitForMembersAsync(2);
            for (int i = 0; i < Count; i++)
            {
                await orders.GossipAsync(Desk.News, "");
            }

            await cluster.UntilAsync(() => received + dropped == Count);
            Assert.That(dropped, holds ? Is.Zero : Is.Positive);
        });

    [Test]
    [Category("Slow")]
    public Task Subscriber_that_hangs_should_have_all_its_drops_logged_and_be_named_at_the_stop() => TestCluster.RunAsync(1, static async cluster =>
    {
        const int Count = 140_000;
        TestHost web = await cluster.StartAsync("web", static host => host.Services.AddNodeGroupsSubscriber(
            Desk.News,
            static (INode _, Rumor<string> _, CancellationToken _) => new TaskCompletionSource().Task,
            static subscriber => subscriber.OnLoss = static (_, _, _) => Task.CompletedTask));
        for (int i = 0; i < Count; i++)
        {
            await web.Node.All.GossipAsync(Desk.News, "");
            await (i % 1000 == 0 ? cluster.DelayAsync(Seconds(0.1)) : Task.CompletedTask);
        }

        await cluster.DelayAsync(Seconds(2));
        await cluster.StopAsync(web);

        int dropped = ReadNumber(cluster.Transcript.Last(static line => line.Contains("missed messages")), "So far, ");
        int unread = ReadNumber(
            cluster.Transcript.Single(static line => line.Contains("INode of topic news did not finish in time")),
            "without waiting for it, and ");
        Assert.That(1 + dropped + unread, Is.EqualTo(Count));

        static int ReadNumber(string line, string label) =>
            int.Parse([.. line.Split(label)[1].TakeWhile(char.IsAsciiDigit)], provider: null);
    });

    [Test]
    public Task Full_subscription_should_be_named_once_like_a_slow_subscriber() => TestCluster.RunAsync(1, static async cluster =>
    {
        IGroup all = (await cluster.StartAsync("web")).Node.All;
        await using ISubscription<string> roomy = all.Subscribe(Desk.News);
        await using ISubscription<string> full = all.Subscribe(Desk.News, new SubscriptionOptions { BufferLimit = 2 });

        for (int i = 0; i < 5; i++)
        {
            await all.GossipAsync(Desk.News, "");
            await cluster.DelayAsync(Seconds(1));
        }

        Assert.That(full.Dropped, Is.EqualTo(3));
        Assert.That(cluster.Transcript, Has.One.Contains("a subscription to topic news in group all is full"));
    });

    [Test]
    public Task Stop_should_cancel_a_subscriber_and_wait_for_it_before_the_node_leaves() => TestCluster.RunAsync(1, static async cluster =>
    {
        List<string> steps = [];
        TestHost web = await cluster.StartAsync("web", host => host.Services.AddNodeGroupsSubscriber(
            Desk.News, async (INode node, Rumor<string> _, CancellationToken stop) =>
            {
                await Task.Delay(Timeout.InfiniteTimeSpan, cluster.Clock, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                await cluster.DelayAsync(Seconds(10));
                steps.Add($"ready: {node.GetHealth().IsReady}");
                stop.ThrowIfCancellationRequested();
            }));
        await web.Node.All.GossipAsync(Desk.News, "first");
        await web.Node.All.GossipAsync(Desk.News, "second");
        await cluster.DelayAsync(Seconds(1));

        await cluster.StopAsync(web);

        Assert.That(steps, Is.EqualTo(["ready: True"]));
        Assert.That(cluster.FindEvents(EventIds.SubscriberFailed, EventIds.OnLossFailed), Is.Empty);
        Assert.That(cluster.Transcript, Has.One.Contains("Undelivered messages: 1."));
    });

    [Test]
    public Task Request_should_be_one_trace_with_a_span_on_every_instance([Values("broadcast", "tree")] string strategy, [Values(10, 1_000_000)] int bytes) =>
        TestCluster.RunAsync(1, (strategy, bytes), static async (cluster, arguments) =>
        {
            List<Activity> spans = [];
            using ActivitySource web = new("web");
            using ActivityListener listener = new()
            {
                ShouldListenTo = static _ => true,
                Sample = static (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllDataAndRecorded,
                ActivityStopped = spans.Add,
            };
            ActivitySource.AddActivityListener(listener);
            for (int i = 0; i < 8; i++)
            {
                await cluster.StartAsync($"web{i}", host => AddDesk(host)
                    .AddNodeGroupsHandler(Desk.Ask, static (Desk _, string text) => "")
                    .AddNodeGroups(options => options.GroupDefaults = new GroupOptions
                    {
                        Strategy = arguments.Item1 == "tree" ? GossipStrategies.Tree() : GossipStrategies.Broadcast,
                        Fanout = Fanout.Constant(2),
                    }));
            }

            await cluster.DelayAsync(Seconds(5));
            IGroup all = cluster.Hosts[0].Node.All;
            ActivityTraceId trace;
            using (Activity request = web.StartActivity("request")!)
            {
                trace = request.TraceId;
                await all.GossipAsync(Desk.News, new string('x', arguments.Item2));
                await all.GossipCallAsync(Desk.Ask, "traced");
            }

            await all.GossipAsync(Desk.News, "outside");
            await cluster.DelayAsync(Seconds(5));

            Activity[] consumers = [.. spans.Where(span => span.Kind == ActivityKind.Consumer && span.TraceId == trace)];
            Assert.That(consumers.CountBy(static span => span.DisplayName).ToDictionary(), Is.EqualTo(new Dictionary<string, int> { ["process all"] = 8, ["ask"] = 8 }));
            Assert.That(consumers.Select(static span => span.ParentSpanId), Is.All.AnyOf([.. spans.Where(static span => span.Kind == ActivityKind.Producer).Select(static span => (object)span.SpanId)]));
            Assert.That(spans.Count(static span => span.DisplayName == "process all" && span.ParentSpanId == default), Is.EqualTo(8));
        });

    /// <summary>Below a parent that is not sampled, OpenTelemetry creates an activity only if that parent is remote.</summary>
    [Test]
    public Task Request_that_is_not_sampled_should_cause_no_span_and_keep_its_trace([Values(1, 200)] int messages) =>
        TestCluster.RunAsync(1, messages, static async (cluster, messages) =>
        {
            List<Activity> recorded = [];
            List<ActivityTraceId?> traces = [];
            using ActivityListener listener = new()
            {
                ShouldListenTo = static _ => true,
                Sample = static (ref ActivityCreationOptions<ActivityContext> options) => options.Parent switch
                {
                    { IsRemote: true } => ActivitySamplingResult.PropagationData,
                    var parent when parent == default => ActivitySamplingResult.AllDataAndRecorded,
                    _ => ActivitySamplingResult.None,
                },
                ActivityStopped = span => recorded.AddRange(span.Recorded ? [span] : []),
            };
            ActivitySource.AddActivityListener(listener);
            TestHost publisher = await cluster.StartAsync("publisher");
            await cluster.StartAsync("web", host => host.Services.AddNodeGroupsSubscriber(Desk.News, (INode _, Rumor<string> _, CancellationToken _) =>
            {
                traces.Add(Activity.Current?.TraceId);
                return Task.CompletedTask;
            }));
            await publisher.Node.All.GossipAsync(Listener.Blobs, new byte[1]);
            await cluster.DelayAsync(Seconds(5));
            long before = publisher.BytesSent;

            using Activity request = new Activity("request").SetParentId("00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-00").Start();
            for (int i = 0; i < messages; i++)
            {
                await publisher.Node.All.GossipAsync(Desk.News, "");
            }

            await cluster.UntilAsync(() => traces.Count == messages, Seconds(1));
            Assert.That(recorded, Is.Empty);
            Assert.That(traces, Is.All.EqualTo(request.TraceId));
            Assert.That(publisher.BytesSent - before, Is.LessThan(500 + (20 * messages)), "a run has one context");
        });

    [Test]
    public Task Subscriber_that_hangs_should_be_named_once_after_a_minute() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost web = await cluster.StartAsync("web", host => host.Services.AddNodeGroupsSubscriber(
            Desk.News, (INode _, Rumor<string> news, CancellationToken _) => cluster.DelayAsync(Seconds(news.Value == "hangs" ? 600 : 55))));
        foreach (string news in (string[])["slow", "slow", "hangs", "waits"])
        {
            await web.Node.All.GossipAsync(Desk.News, news);
        }

        await cluster.DelayAsync(Seconds(169));
        Assert.That(cluster.FindEvents(EventIds.SubscriberHangs), Is.Empty);
        await cluster.DelayAsync(Seconds(2));
        Assert.That(
            cluster.Transcript,
            Has.One.Match("INode of topic news has been busy with a message for a minute.*Waiting messages: 1"));
        await cluster.DelayAsync(Seconds(300));
        Assert.That(cluster.Transcript, Has.One.Contains("has been busy with"));
    });

    [Test]
    public Task OnLoss_that_hangs_should_be_named_as_such() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost other = await cluster.StartAsync("other");
        await cluster.StartAsync("web", host => AddDesk(host, options => options.OnLoss = (_, _, _) => cluster.DelayAsync(Seconds(600))));

        cluster.Kill(other);
        await cluster.DelayAsync(Seconds(80));

        Assert.That(cluster.Transcript, Has.One.Contains("has been busy with OnLoss"));
    });

    private static IServiceCollection AddDesk(IHostApplicationBuilder host, Action<SubscriberOptions<Desk>>? configure = null) => Desk.AddTo(host)
        .AddNodeGroupsSubscriber(Desk.News, static (Desk desk, Rumor<string> news, CancellationToken stop) => desk.WriteAsync(news.Value, stop), configure);
}
