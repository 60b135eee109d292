using NodeGroups.Values;

namespace NodeGroups.Testing.Tests;

/// <summary>The values of members that leave in order.</summary>
internal sealed class ValueHandOverTests
{
    private static readonly ValueMap<int> s_numbers = ValueMap.Create<int>("numbers");

    [TestCase(2)]
    [TestCase(3)]
    [Sweep]
    public Task Hosts_that_stop_together_should_hand_over_to_one_that_stays(int count) =>
        TestCluster.RunManyAsync(Enumerable.Range(1, 20), count, static async (cluster, count) =>
        {
            TestHost[] old = await StartAsync(cluster, count);
            await FillAsync(cluster, old[0].Node.All);

            TestHost[] next = await Task.WhenAll(old.Select(host => cluster.StartAsync($"next-{host.Name}")));
            await Task.WhenAll(old.Select(cluster.StopAsync));

            await cluster.DelayAsync(Seconds(15));
            Assert.That((await next[0].Node.All.GetValuesAsync(s_numbers)).Entries, Has.Count.EqualTo(10));
        });

    [TestCase(300_000, false, 70)]
    [TestCase(100_000, true, 70)]
    [TestCase(100_000, false, 1)]
    [TestCase(100_000, true, 1)]
    [TestCase(50_000, true, 1)]
    [Sweep(HasDistinctCases = true)]
    [Seeds]
    public Task Values_should_survive_a_deployment_on_a_slow_link(int upload, bool awaitsValues, int rest) =>
        Seeded.RunAsync([1, 2], (upload, awaitsValues, rest), static async (cluster, given) =>
        {
            ValueMap<string> map = ValueMap.Create<string>("texts");
            TestHost[] old = await StartAsync(cluster, 2);
            ISharedValues<string> texts = await old[0].Node.All.GetValuesAsync(map);
            for (int i = 0; i < 200; i++)
            {
                await texts.SetAsync($"{i}", new string('x', 10_000));
            }

            await cluster.DelayAsync(Seconds(given.rest));
            Array.ForEach(old, host => host.UploadLimit = given.upload);
            TestHost next = await cluster.StartAsync("next");
            if (given.awaitsValues)
            {
                Assert.That((await next.Node.All.GetValuesAsync(map)).IsComplete);
            }

            await Task.WhenAll(old.Select(cluster.StopAsync));

            Assert.That((await next.Node.All.GetValuesAsync(map)).Entries.Count, Is.EqualTo(200));
        });

    [Test]
    public Task Silent_member_should_not_keep_the_values_from_one_that_joins_meanwhile() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost[] hosts = await StartAsync(cluster, 3);
            await hosts[1].Node.JoinAsync("shop");
            await FillAsync(cluster, await hosts[0].Node.JoinAsync("shop"));
            cluster.Crash(hosts[1]);

            Task stopping = cluster.StopAsync(hosts[0]);
            await cluster.DelayAsync(Seconds(0.3));
            IGroup shop = await hosts[2].Node.JoinAsync("shop");
            await stopping;

            Assert.That((await shop.GetValuesAsync(s_numbers)).Entries, Has.Count.EqualTo(10));
            Assert.That(cluster.FindEvents(EventIds.ValuesNotHandedOver, EventIds.LastCopyDropped), Is.Empty);
        });

    [Test]
    public Task Node_whose_only_partner_is_silent_should_stop_soon_and_warn() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await StartAsync(cluster, 2);
        await FillAsync(cluster, hosts[0].Node.All);
        cluster.Crash(hosts[1]);

        TimeSpan stop = await cluster.MeasureAsync(() => cluster.StopAsync(hosts[0]));

        Assert.That(stop, Is.AtMost(Seconds(6)), "the time of a stop in which nothing is copied");
        Assert.That(cluster.Transcript, Has.Some.Contains("could not hand its 10 values over"));
    });

    [TestCase(1, true)]
    [TestCase(2, true)]
    [TestCase(2, false)]
    public Task Last_members_should_warn_while_other_nodes_continue(int members, bool stops) =>
        TestCluster.RunAsync(1, (members, stops), static async (cluster, given) =>
        {
            TestHost[] hosts = (await StartAsync(cluster, 3))[..given.members];
            IGroup[] groups = await Task.WhenAll(hosts.Select(static async host => await host.Node.JoinAsync("shop")));
            await FillAsync(cluster, groups[0]);

            await Task.WhenAll(given.stops
                ? hosts.Select(cluster.StopAsync)
                : groups.Select(static group => group.DisposeAsync().AsTask()));

            await cluster.DelayAsync(Seconds(1));
            Assert.That(cluster.Transcript, Has.Some.Contains("shop with the last copy of its 10 values"));
        });

    [Test]
    public Task Cluster_that_stops_as_a_whole_should_not_warn() =>
        TestCluster.RunManyAsync(Enumerable.Range(1, 10), static async cluster =>
        {
            TestHost[] hosts = await StartAsync(cluster, 4);
            await FillAsync(cluster, hosts[0].Node.All);

            await Task.WhenAll(hosts.Select(cluster.StopAsync));

            Assert.That(cluster.FindEvents(EventIds.ValuesNotHandedOver, EventIds.LastCopyDropped), Is.Empty);
        });

    [TestCase(30, "all with the last copy of its 10 values")]
    [TestCase(400, "10 values of group all, and knows of no node that will keep running")]
    public Task Last_node_should_log_its_values_and_warn_if_it_has_lost_a_member_lately(int seconds, string line) =>
        TestCluster.RunAsync(1, (seconds, line), static async (cluster, given) =>
        {
            TestHost[] hosts = await StartAsync(cluster, 2);
            await FillAsync(cluster, hosts[0].Node.All);
            cluster.Cut(hosts[0], hosts[1]);
            await cluster.DelayAsync(Seconds(given.seconds));

            await cluster.StopAsync(hosts[0]);

            Assert.That(cluster.Transcript, Has.One.Contains("10 values").And.One.Contains(given.line));
        });

    private static async Task<TestHost[]> StartAsync(TestCluster cluster, int count)
    {
        for (int i = 0; i < count; i++)
        {
            await cluster.StartAsync($"h{i}");
        }

        return [.. cluster.Hosts];
    }

    private static async Task FillAsync(TestCluster cluster, IGroup group)
    {
        ISharedValues<int> numbers = await group.GetValuesAsync(s_numbers);
        for (int i = 0; i < 10; i++)
        {
            await numbers.SetAsync($"{i}", i);
        }

        await cluster.DelayAsync(Seconds(15));
    }
}
