using System.Collections.Concurrent;
using NodeGroups.Delivery;

namespace NodeGroups.Testing.Tests;

/// <summary>The two members of a group cannot reach each other, while a third node reaches both.</summary>
public sealed class BrokenLinkTests
{
    private static readonly Topic<int> s_news = Topic.Create<int>("news");

    [Test]
    [Sweep]
    public Task A_member_should_be_warned_during_the_fault_and_count_its_loss_afterwards([Values] bool isOneWay) =>
        TestCluster.RunAsync(1, isOneWay, static async (cluster, oneWay) =>
        {
            (IGroup orders, IEnumerable<LossReport> reports) = await StartAsync(cluster);
            Action<TestHost, TestHost> cut = oneWay ? cluster.CutOneWay : cluster.Cut;
            cut(cluster.Hosts[0], cluster.Hosts[1]);

            // Fewer than a step. The publisher would keep a step for a member that it still hears, which then loses nothing.
            for (int i = 0; i < 5; i++)
            {
                await orders.GossipAsync(s_news, i);
            }

            await cluster.DelayAsync(Seconds(50));
            Assert.That(reports, Is.Empty);
            await cluster.DelayAsync(Seconds(15));
            Assert.That(reports, Is.EqualTo([new LossReport { MayHaveLostMore = true }]));
            Assert.That(cluster.FindEvents(EventIds.GroupCutOff), Has.Some.Contains("orders"));

            await cluster.DelayAsync(Seconds(15));
            cluster.Heal();
            await cluster.DelayAsync(Seconds(20));
            Assert.That(reports.Sum(report => report.Lost), Is.EqualTo(5));
            Assert.That(reports.Count(report => report.MayHaveLostMore), Is.EqualTo(2), "and once at the end");
        });

    [Test]
    [Sweep]
    public Task A_member_should_be_warned_if_the_publisher_leaves_during_the_fault([Values] bool isStopped) =>
        TestCluster.RunAsync(1, isStopped, static async (cluster, stops) =>
        {
            (IGroup orders, IEnumerable<LossReport> reports) = await StartAsync(cluster);
            cluster.Cut(cluster.Hosts[0], cluster.Hosts[1]);
            await orders.GossipAsync(s_news, 1);
            await (stops ? cluster.StopAsync(cluster.Hosts[0]) : orders.DisposeAsync().AsTask());
            await cluster.DelayAsync(Seconds(10));

            Assert.That(reports, Is.EqualTo([new LossReport { MayHaveLostMore = true }]));
        });

    [Test]
    public Task Rest_and_orderly_departures_should_cause_no_warning() => TestCluster.RunAsync(1, static async cluster =>
    {
        (IGroup orders, IEnumerable<LossReport> reports) = await StartAsync(cluster);
        await cluster.DelayAsync(Seconds(150));
        await orders.DisposeAsync();
        for (int i = 0; i < 6; i++)
        {
            TestHost job = await cluster.StartAsync($"job{i}");
            IGroup group = await job.Node.JoinAsync("orders");
            await group.GossipAsync(s_news, i);
            await cluster.DelayAsync(Seconds(i * i));
            await cluster.StopAsync(job);
        }

        await cluster.DelayAsync(Seconds(90));
        Assert.That(reports, Is.Empty);
        Assert.That(cluster.FindEvents(EventIds.GroupCutOff), Is.Empty);
    });

    /// <summary>Returns the first host's group, and the reports that the second host gets.</summary>
    private static async Task<(IGroup Orders, IEnumerable<LossReport> Reports)> StartAsync(TestCluster cluster)
    {
        cluster.CutsEndConnections = true;
        TestHost[] hosts = await cluster.StartManyAsync(3);
        IGroup orders = await hosts[0].Node.JoinAsync("orders");
        ConcurrentQueue<LossReport> reports = [];
        _ = WatchAsync(await hosts[1].Node.JoinAsync("orders"));
        await cluster.DelayAsync(Seconds(5));
        return (orders, reports);

        async Task WatchAsync(IGroup group)
        {
            await using ISubscription<int> news = group.Subscribe(s_news);
            await foreach (LossReport report in news.WatchLossAsync())
            {
                reports.Enqueue(report);
            }
        }
    }
}
