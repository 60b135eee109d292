using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Values;

namespace NodeGroups.Testing.Tests;

/// <summary>What <see cref="NodeOptions.Zone"/> changes.</summary>
internal sealed class ZoneTests
{
    private static readonly ValueMap<int> s_prices = ValueMap.Create<int>("prices");

    [TestCase(3, 4, 2_000, 1_000, null)]
    [TestCase(3, 4, 300, 20_000, null)]
    [TestCase(3, 4, 1, 8_000_000, null)]
    [TestCase(2, 6, 2_000, 20_000, 2_500_000)]
    [TestCase(2, 6, 200, 20_000, 125_000)]
    [TestCase(2, 6, 2, 8_000_000, 2_500_000)]
    [TestCase(2, 6, 1, 4_000_000, 125_000)]
    [Sweep]
    [Seeds]
    public Task Message_should_cross_to_each_other_zone_once(int zones, int members, int count, int bytes, int? limit) =>
        Seeded.RunAsync([1, 2], (zones, members, count, bytes, limit), static async (cluster, given) =>
        {
            string[] names = [.. Enumerable.Range(0, given.zones).Select(static zone => $"zone-{zone}")];
            Listener[] all = await StartAsync(cluster, names.SelectMany(name => Enumerable.Repeat(name, given.members)));
            TestZoneLink[] links = [.. names.SelectMany((name, i) => names.Take(i).Select(other => cluster.LinkBetween(name, other)))];
            foreach (TestZoneLink link in links)
            {
                link.Limit = given.limit;
                link.Delay = Seconds(0.01);
            }

            await cluster.DelayAsync(Seconds(20));
            long before = links.Sum(static link => link.BytesSent);
            double payload = (double)given.count * given.bytes;

            TimeSpan time = await cluster.MeasureAsync(() => CarryAsync(cluster, all[0], all, given.count, given.bytes));

            await cluster.DelayAsync(Seconds(5));
            double copies = (links.Sum(static link => link.BytesSent) - before) / payload / (given.zones - 1);
            Assert.That(copies, Is.InRange(1, 1.3));
            Assert.That(time.TotalSeconds, Is.LessThan(given.limit is { } rate ? 1.5 * payload / rate : 5));
        });

    [Test]
    [Category("Slow")]
    public async Task Zone_should_fetch_a_missed_message_across_its_link_about_once()
    {
        IReadOnlyList<TestRun> runs = await TestCluster.RunManyAsync([1, 2, 3, 4], static async cluster =>
        {
            Listener[] all = await StartAsync(cluster, [.. Enumerable.Repeat("a", 6), .. Enumerable.Repeat("b", 10)]);
            TestZoneLink link = cluster.LinkBetween("a", "b");
            link.Limit = 125_000;
            await cluster.DelayAsync(Seconds(20));
            await CarryAsync(cluster, all[0], all, count: 1, bytes: 2_000);
            Listener relay = all[6..].Single(static one => one.LastHops == 1);
            cluster.Crash(relay.Host);
            long before = link.BytesSent;

            await CarryAsync(cluster, all[0], [.. all.Except([relay])], count: 1, bytes: 60_000);

            await cluster.DelayAsync(Seconds(3));
            cluster.Log($"{link.BytesSent - before}");
        });

        double[] copies =
            [.. runs.Select(static run => int.Parse(run.Transcript[^1].Split("test: ")[1], provider: null) / 60_000.0)];
        Assert.That(copies.Average(), Is.LessThan(5));
        Assert.That(copies, Is.All.LessThan(8), "and not once for each of nine");
    }

    [Test]
    [Sweep]
    [Seeds]
    public Task Calls_should_cross_a_link_that_a_burst_fills() => Seeded.RunAsync([1, 2], static async cluster =>
    {
        Listener[] all = await StartAsync(cluster, ["near", "near", "near", "far", "far"]);
        RpcMethod<int, int> echo = RpcMethod.Create<int, int>("echo");
        Array.ForEach(all, one => one.Host.Node.Handle(echo, static (number, _, _) => ValueTask.FromResult(number)));
        cluster.LinkBetween("near", "far").Limit = 1_250_000;
        List<TimeSpan> calls = [];

        for (Task burst = CarryAsync(cluster, all[0], all, count: 700, bytes: 20_000); !burst.IsCompleted;)
        {
            calls.Add(await cluster.MeasureAsync(() => all[0].Group.CallAllAsync(echo, 1).AsTask()));
            await Task.WhenAny(burst, cluster.DelayAsync(Seconds(0.2)));
        }

        Assert.That(all.Select(static one => one.Received), Is.All.EqualTo(700));
        Assert.That(calls.Max(), Is.LessThan(Seconds(2)));
    });

    [TestCase(true)]
    [TestCase(false)]
    [Sweep]
    [Seeds]
    public Task Relay_that_fails_should_cost_its_zone_no_message_and_little_time(bool crashes) =>
        Seeded.RunAsync([1, 2, 3, 4, 5, 6, 7, 8], crashes, static async (cluster, crashes) =>
        {
            Listener[] all = await StartAsync(cluster, ["a", "a", "a", "b", "b", "b", "b"]);
            await CarryAsync(cluster, all[0], all, count: 20, bytes: 2_000);
            await CarryAsync(cluster, all[0], all, count: 1, bytes: 2_000);
            Listener relay = all[3..].Single(static one => one.LastHops == 1);
            Listener[] others = [.. all.Except([relay])];
            if (crashes)
            {
                cluster.Crash(relay.Host);
            }
            else
            {
                relay.Host.Lag = Seconds(0.9);
            }

            List<TimeSpan> times = [];
            for (TimeSpan end = cluster.Elapsed + Seconds(40); cluster.Elapsed < end;)
            {
                times.Add(await cluster.MeasureAsync(() => CarryAsync(cluster, all[0], others, count: 1, bytes: 2_000)));
                await cluster.DelayAsync(Seconds(0.2));
            }

            Assert.That(times.Max(), Is.LessThan(Seconds(1.5)), "the second round of repair finds it at the latest");
            Assert.That(times.TakeLast(20), Is.All.LessThan(Seconds(0.02)), "another member is the relay");
        });

    [Test]
    [Sweep]
    public Task Zone_should_fetch_what_it_has_missed_across_a_link_that_stays_slow() =>
        TestCluster.RunManyAsync([1, 2], static async cluster =>
        {
            Listener[] all = await StartAsync(cluster, ["a", "a", "a", "a", "a", "a", "b", "b"]);
            await cluster.DelayAsync(Seconds(20));
            await CarryAsync(cluster, all[0], all, count: 1, bytes: 2_000);
            Listener relay = all[6..].Single(static one => one.LastHops == 1);
            cluster.LinkBetween("a", "b").Delay = Seconds(0.2);
            cluster.Crash(relay.Host);

            TimeSpan time = await cluster.MeasureAsync(() => CarryAsync(cluster, all[0], [.. all.Except([relay])], 1, bytes: 2_000));

            Assert.That(time, Is.LessThan(Seconds(15)));
        });

    [Test]
    [Sweep]
    public Task Zone_that_loses_power_should_hold_a_stream_only_until_its_first_suspicion() =>
        TestCluster.RunManyAsync([1, 2], static async cluster =>
        {
            Listener[] all = await StartAsync(cluster, ["a", "a", "a", "a", "b", "b"]);
            await CarryAsync(cluster, all[0], all, count: 100, bytes: 20_000);
            Array.ForEach(all[4..], one => cluster.Crash(one.Host));

            await CarryAsync(cluster, all[0], all[..4], count: 3_000, bytes: 20_000);

            Assert.That(all[0].Group.View.Members, Has.Count.EqualTo(6), "before anybody is declared dead");
        });

    [TestCase(0)]
    [TestCase(6)]
    [Sweep]
    public Task Members_with_and_without_a_zone_should_get_everything(int publisher) =>
        TestCluster.RunAsync(1, publisher, static async (cluster, publisher) =>
        {
            Listener[] all = await StartAsync(cluster, ["a", "a", "a", "b", "b", "b", null, null, null, null]);
            Array.ForEach(all, static one => one.Host.UploadLimit = 2_500_000);
            long before = all.Sum(static one => one.Host.BytesSent);

            await CarryAsync(cluster, all[publisher], all, count: 500, bytes: 20_000);
            await CarryAsync(cluster, all[publisher], all, count: 2, bytes: 5_000_000);

            Assert.That(all.Sum(static one => one.Host.BytesSent) - before, Is.LessThan(1.2 * 9 * 20_000_000));
        });

    [Test]
    [Sweep]
    public Task Stream_should_cost_a_full_upload_one_copy_for_each_zone() => TestCluster.RunAsync(1, static async cluster =>
    {
        Listener[] all = await StartAsync(cluster, [.. Enumerable.Repeat("a", 6), .. Enumerable.Repeat("b", 6)]);
        Array.ForEach(all, static one => one.Host.UploadLimit = 2_500_000);
        long before = all[0].Host.BytesSent;

        await CarryAsync(cluster, all[0], all, count: 2_000, bytes: 20_000);

        Assert.That((all[0].Host.BytesSent - before) / (2_000 * 20_000.0), Is.InRange(2, 2.5));
    });

    [Test]
    public Task Single_zone_should_change_no_route() => TestCluster.RunAsync(1, static async cluster =>
    {
        Listener[] all = await StartAsync(cluster, Enumerable.Repeat("a", 12));
        long before = all[0].Host.BytesSent;

        await CarryAsync(cluster, all[0], all, count: 1, bytes: 60_000);

        Assert.That(all[0].Host.BytesSent - before, Is.LessThan(7 * 60_000), "a tree, and no copy for each of eleven");
    });

    [Test]
    public Task Write_should_be_confirmed_from_another_zone_while_one_answers() =>
        TestCluster.RunManyAsync([1, 2, 3], static async cluster =>
        {
            Listener[] all = await StartAsync(cluster, ["a", "a", "a", "a", "b"]);
            ISharedValues<int>[] prices = await Task.WhenAll(all.Select(static one => one.Group.GetValuesAsync(s_prices).AsTask()));
            cluster.LinkBetween("a", "b").Delay = Seconds(0.01);

            for (int price = 1; price <= 10; price++)
            {
                Assert.That((await prices[0].SetAsync("tea", price)).IsCopied);
                Assert.That(prices[^1].GetValueOrDefault("tea", 0), Is.EqualTo(price));
            }

            cluster.Crash(all[^1].Host);
            Assert.That((await prices[0].SetAsync("tea", 0)).IsCopied, "a neighbour confirms instead");
        });

    [Test]
    public Task Write_should_wait_for_a_zone_whose_link_is_slow() => TestCluster.RunAsync(1, static async cluster =>
    {
        Listener[] all = await StartAsync(cluster, ["a", "a", "a", "a", "b", "b"]);
        ISharedValues<int>[] prices = await Task.WhenAll(all.Select(static one => one.Group.GetValuesAsync(s_prices).AsTask()));
        await cluster.DelayAsync(Seconds(20));
        cluster.LinkBetween("a", "b").Delay = Seconds(0.35);

        for (int price = 1; price <= 30; price++)
        {
            Assert.That((await prices[0].SetAsync("tea", price)).IsCopied);
            Assert.That(prices[4..].Max(static far => far.GetValueOrDefault("tea", 0)), Is.EqualTo(price));
        }
    });

    private static async Task<Listener[]> StartAsync(TestCluster cluster, IEnumerable<string?> zones)
    {
        List<Listener> all = [];
        foreach (string? zone in zones)
        {
            TestHost host = await cluster.StartAsync(
                $"w{all.Count + 1}",
                builder => builder.Services.AddNodeGroups(options => options.Zone = zone),
                new TestHostSetup { Zone = zone });
            IGroup group = await host.Node.JoinAsync("orders");
            all.Add(new Listener(host, group, group.Subscribe(Listener.Blobs)));
            _ = all[^1].ReadAsync(cluster);
        }

        await cluster.DelayAsync(Seconds(5));
        return [.. all];
    }

    /// <summary>Publishes messages, and waits until some members have them.</summary>
    private static async Task CarryAsync(TestCluster cluster, Listener publisher, Listener[] members, int count, int bytes)
    {
        int total = publisher.Received + count;
        await publisher.PublishAsync(count, bytes);
        await cluster.UntilAsync(() => members.All(one => one.Received == total), Seconds(150));
    }
}
