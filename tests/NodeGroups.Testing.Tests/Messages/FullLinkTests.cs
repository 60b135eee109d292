using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Testing.Tests;

/// <summary>A publisher that offers more than a link carries, which many groups or several members share.</summary>
internal sealed class FullLinkTests
{
    [TestCase(3, 100, 4, 125_000)]
    [TestCase(3, 100, 25, 1_250_000)]
    [TestCase(7, 40, 8, 500_000)]
    [Sweep]
    public Task Many_groups_should_lose_nothing_on_a_full_upload(int members, int groups, int count, int upload) =>
        TestCluster.RunAsync(1, (members, groups, count, upload), static async (cluster, given) =>
        {
            Listener[][] byGroup = await StartAsync(cluster, given.groups, new string?[given.members]);
            cluster.Hosts[0].UploadLimit = given.upload;

            TimeSpan rest = await PublishAsync(cluster, byGroup, given.count, bytes: 30_000);

            Assert.That(rest, Is.LessThan(Seconds(10)));
            Assert.That(cluster.Hosts[0].BytesSent, Is.LessThan(1.2 * (given.members - 1) * given.groups * given.count * 30_000));
        });

    [TestCase(2, 1, 700, 1_250_000)]
    [TestCase(2, 1, 400, 125_000)]
    [TestCase(2, 100, 5, 125_000)]
    [TestCase(3, 1, 700, 1_250_000)]
    [Sweep]
    public Task Burst_should_cross_to_a_smaller_site_about_once_for_each_member(int far, int groups, int count, int limit) =>
        TestCluster.RunAsync(1, (far, groups, count, limit), static async (cluster, given) =>
        {
            string[] zones = [.. Enumerable.Repeat("near", given.far + 1), .. Enumerable.Repeat("far", given.far)];
            Listener[][] byGroup = await StartAsync(cluster, given.groups, zones);
            TestZoneLink link = cluster.LinkBetween("near", "far");
            link.Limit = given.limit;
            long before = link.BytesSent;

            await PublishAsync(cluster, byGroup, given.count, bytes: 20_000);

            double copies = (link.BytesSent - before) / (given.groups * given.count * 20_000.0);
            Assert.That(copies, Is.LessThan(1.5 * given.far));
        });

    /// <summary>Among twelve, most copies wait in the queues of forwarders, which the publisher cannot see.</summary>
    [TestCase(20, 1)]
    [TestCase(1, 30)]
    [Sweep]
    public Task Burst_should_not_queue_for_minutes_behind_forwarders(int groups, int count) =>
        TestCluster.RunAsync(1, (groups, count), static async (cluster, given) =>
        {
            Listener[][] byGroup = await StartAsync(cluster, given.groups, [.. Enumerable.Repeat("near", 8), "far", "far", "far", "far"]);
            cluster.LinkBetween("near", "far").Limit = 125_000;

            TimeSpan rest = await PublishAsync(cluster, byGroup, given.count, bytes: 60_000);

            Assert.That(rest, Is.LessThan(Seconds(25)));
        });

    /// <summary>The publisher's own queues stay empty here, so only missing receipts show how much is under way.</summary>
    [Test]
    public Task Many_groups_should_start_with_a_few_messages() => TestCluster.RunAsync(1, static async cluster =>
    {
        Listener[][] byGroup = await StartAsync(cluster, groups: 20, ["near", "near", "near", "far", "far"]);
        cluster.LinkBetween("near", "far").Delay = Seconds(0.2);

        Task[] firsts = [.. byGroup.Select(static members => members[0].PublishAsync(count: 1, bytes: 60_000))];
        await cluster.DelayAsync(Seconds(0.1));

        Assert.That(firsts.Count(static first => first.IsCompleted), Is.InRange(1, 4));
        await cluster.UntilAsync(() => byGroup.All(static members => members.All(static one => one.Received == 1)), Seconds(10));
    });

    /// <summary>The delay stands for the queue that dozens of other hosts keep on a link. When it grows, no request for a
    /// chunk reaches the publisher for six seconds.</summary>
    [Test]
    public Task Large_messages_should_wait_for_a_site_behind_a_long_queue([Range(1, 4)] int seed) => TestCluster.RunAsync(seed, static async cluster =>
    {
        Listener[][] byGroup = await StartAsync(cluster, groups: 4, ["near", "near", "near", "far", "far", "far"]);
        TestZoneLink link = cluster.LinkBetween("near", "far");
        link.Limit = 125_000;
        link.Delay = Seconds(0.4);

        // Meanwhile, the publisher's probes find that several members answer late.
        await cluster.DelayAsync(Seconds(25));

        Task<int[]> underWay = Task.WhenAll(byGroup.Select(async members =>
        {
            await members[0].PublishAsync(count: 1, bytes: 500_000);
            await cluster.DelayAsync(Seconds(0.1));
            return byGroup.Count(static group => group[0].Received == 1 && group.Count(static one => one.Received == 0) > 1);
        }));
        await cluster.DelayAsync(Seconds(3));
        link.Delay = Seconds(6.4);
        await cluster.DelayAsync(Seconds(6));
        link.Delay = Seconds(0.4);

        Assert.That((await underWay).Max(), Is.LessThanOrEqualTo(2));
        await cluster.UntilAsync(() => byGroup.All(static members => members.All(static one => one.Received == 1)), Seconds(150));
    });

    /// <summary>The first requests for chunks take the link for longer than a suspicion lasts, before any probe is answered late.</summary>
    [Test]
    [Sweep(IsLastCostly = true)]
    public Task Link_that_large_messages_fill_at_once_should_kill_no_member([Range(1, 8)] int seed) =>
        TestCluster.RunAsync(seed, static async cluster =>
        {
            Listener[][] byGroup = await StartAsync(cluster, groups: 3, [.. Enumerable.Repeat("near", 8), .. Enumerable.Repeat("far", 8)]);
            cluster.LinkBetween("near", "far").Limit = 125_000;

            await Task.WhenAll(byGroup.Select(static (members, index) => members[index].PublishAsync(count: 1, bytes: 1_000_000)));
            await cluster.DelayAsync(Seconds(25));

            Assert.That(cluster.FindEvents(EventIds.Deaths), Is.Empty);
        });

    /// <summary>Each far parent seems silent now and then. One copy for each far member takes a minute.</summary>
    [Test]
    [Sweep(IsLastCostly = true)]
    public Task Large_messages_should_not_be_requested_again_and_again_across_a_full_link([Range(1, 4)] int seed) =>
        TestCluster.RunAsync(seed, static async cluster =>
        {
            Listener[] members = (await StartAsync(cluster, groups: 1, [.. Enumerable.Repeat("near", 5), .. Enumerable.Repeat("far", 5)]))[0];
            cluster.LinkBetween("near", "far").Limit = 125_000;

            await Task.WhenAll(members[..5].Select(static member => member.PublishAsync(count: 1, bytes: 300_000)));

            await cluster.UntilAsync(() => members.All(static one => one.Received == 5), Seconds(90));
        });

    /// <summary>The far site needs longer than the retention, and its chunks of these messages pause behind the others.</summary>
    [Test]
    [Sweep(IsLastCostly = true)]
    public Task Far_site_should_complete_the_large_messages_of_a_dead_publisher([Range(1, 8)] int seed) =>
        TestCluster.RunAsync(seed, static async cluster =>
        {
            Listener[] members = (await StartAsync(cluster, groups: 1, ["near", "near", "near", "far", "far", "far"]))[0];
            cluster.LinkBetween("near", "far").Limit = 125_000;
            await Task.WhenAll(members[..3].Select(static member => member.PublishAsync(count: 2, bytes: 1_500_000)));
            await cluster.UntilAsync(() => members[0].Received == 6);

            cluster.Kill(members[2].Host);

            await cluster.UntilAsync(() => members[3..].All(static one => one.Received + one.Subscription.Lost == 6));
            Assert.That(members[3..].Select(static one => one.Received), Is.All.EqualTo(6));
        });

    /// <summary>The publisher dies in the middle of its messages, whose chunks then pause for long behind those of the others.</summary>
    [TestCase(9, Description = "Nobody can complete the first message.")]
    [TestCase(4)]
    [TestCase(14)]
    [TestCase(17)]
    [Sweep(IsLastCostly = true)]
    public Task Far_site_should_get_the_same_large_messages_of_a_dead_publisher_as_the_near_one(int seed) =>
        TestCluster.RunAsync(seed, static async cluster =>
        {
            string[] zones = [.. Enumerable.Repeat("near", 4), .. Enumerable.Repeat("far", 4)];
            Listener[] members = (await StartAsync(cluster, groups: 1, zones))[0];
            TestZoneLink link = cluster.LinkBetween("near", "far");
            link.Limit = 125_000;
            link.Delay = Seconds(0.02);
            await Task.WhenAll(members[..4].Select(static member => member.PublishAsync(count: 2, bytes: 1_000_000)));
            await cluster.DelayAsync(Seconds(5));

            cluster.Kill(members[0].Host);

            await cluster.UntilAsync(() => members[1..].All(static one => one.Received + one.Subscription.Lost == 8), Seconds(600));
            Assert.That(members[1..].Select(static one => one.Received), Is.All.EqualTo(members[1].Received));
        });

    /// <summary>Chunks are late behind a frozen publisher or forwarder, too, but that is no full link.</summary>
    [Test]
    [Sweep(HasDistinctCases = true)]
    public Task Member_that_freezes_in_a_stream_of_large_messages_should_be_removed_in_the_usual_time([Values(0, 5)] int frozen) =>
        TestCluster.RunAsync(1, frozen, static async (cluster, frozen) =>
        {
            Listener[] members = (await StartAsync(cluster, groups: 1, new string?[8]))[0];
            Array.ForEach(members, static member => member.Host.UploadLimit = 2_500_000);
            _ = members[0].PublishAsync(count: 100, bytes: 1_000_000);
            await cluster.DelayAsync(Seconds(4));

            cluster.Pause(members[frozen].Host, TimeSpan.FromHours(1));

            TestHost[] others = [.. cluster.Hosts.Where(host => host != members[frozen].Host)];
            await cluster.UntilAsync(() => others.All(static host => host.Node.All.View.Members.Count == 7), Seconds(8));
        });

    /// <summary>A step of small messages counts only at its end, and all groups wait for the same room.</summary>
    [Test]
    [Sweep(IsLastCostly = true)]
    public Task Waiting_groups_should_not_all_start_a_step_in_the_room_for_one([Range(1, 4)] int seed) =>
        TestCluster.RunAsync(seed, static async cluster =>
        {
            Listener[][] byGroup = await StartAsync(cluster, groups: 60, new string?[4]);
            cluster.Hosts[0].UploadLimit = 125_000;
            List<int> underWay = [];

            await Task.WhenAll(byGroup.Select(async members =>
            {
                for (int i = 0; i < 10; i++)
                {
                    await members[0].PublishAsync(count: 1, bytes: 3_000);
                    underWay.Add(byGroup.Sum(static group => group[0].Received - group[1].Received));
                }
            }));

            Assert.That(underWay.Max(), Is.LessThan(80), "or their copies queue for more than four seconds");
        });

    /// <summary>The joins alone fill the link for seconds. Each false suspicion adds to that, and causes further ones.</summary>
    [Test]
    [Sweep(IsLastCostly = true)]
    public Task Start_across_a_thin_link_should_cause_no_storm_of_suspicions([Range(1, 4)] int seed) =>
        TestCluster.RunAsync(seed, static async cluster =>
        {
            const int Hosts = 30;
            const int Groups = 16;
            TestZoneLink link = cluster.LinkBetween("near", "far");
            link.Limit = 125_000;
            link.Delay = Seconds(0.015);
            for (int i = 0; i < Hosts; i++)
            {
                TestHost host = await cluster.StartAsync($"w{i}", null, new TestHostSetup { Zone = i % 2 == 0 ? "near" : "far" });
                await Task.WhenAll(Enumerable.Range(0, Groups).Select(async group => await host.Node.JoinAsync($"group-{group}")));
            }

            await cluster.DelayAsync(Seconds(12));

            // The end of the startup, each group and each objection raise a node's incarnation by one.
            long objections =
                cluster.Hosts.Sum(static host => host.Node.All.View.Find(host.Node.Id)!.Incarnation - 1 - Groups);
            Assert.That(objections, Is.LessThan(Hosts));
        });

    [Test]
    [Sweep]
    public Task Groups_should_take_turns_at_a_full_link() => TestCluster.RunAsync(1, static async cluster =>
    {
        Listener[][] byGroup = await StartAsync(cluster, groups: 20, ["near", "near", "near", "far", "far"]);
        cluster.LinkBetween("near", "far").Limit = 250_000;
        TimeSpan end = cluster.Elapsed + Seconds(60);

        TimeSpan[] longest = await Task.WhenAll(byGroup.Select(async members =>
        {
            List<TimeSpan> waits = [];
            while (cluster.Elapsed < end)
            {
                waits.Add(await cluster.MeasureAsync(() => members[0].PublishAsync(count: 1, bytes: 20_000)));
            }

            return waits.Max();
        }));

        Assert.That(longest.Max(), Is.LessThan(Seconds(15)), "one message of each group needs 3 seconds");
    });

    /// <summary>The far member needs longer than the retention for what the publisher may send ahead.</summary>
    [TestCase(1, 45, 60_000, 3, 3)]
    [TestCase(3, 15, 200_000, 5, 10)]
    [Sweep]
    public Task Messages_should_outlast_the_retention_while_a_member_fetches_them(
        int groups, int count, int bytes, int retention, int lag) =>
        TestCluster.RunAsync(1, (groups, count, bytes, retention, lag), static async (cluster, given) =>
        {
            Listener[][] byGroup = await StartAsync(cluster, given.groups, [.. Enumerable.Repeat("near", 11), "far"], options =>
                options.Gossip = options.Gossip with
                {
                    Retention = Seconds(given.retention),
                    Large = options.Gossip.Large with { StallTimeout = Seconds(3) },
                });
            cluster.LinkBetween("near", "far").Limit = 125_000;

            TimeSpan rest = await PublishAsync(cluster, byGroup, given.count, given.bytes);

            Assert.That(rest, Is.GreaterThan(Seconds(given.lag)), "or nothing had to be kept");
            await cluster.DelayAsync(Seconds(20));
            Listener late = await Listener.StartAsync(cluster, group: "group-0");
            _ = late.ReadAsync(cluster);
            await cluster.DelayAsync(Seconds(10));
            Assert.That(late.Received, Is.Zero, "what all have is not kept any longer");
        });

    private static async Task<Listener[][]> StartAsync(
        TestCluster cluster, int groups, string?[] zones, Action<NodeOptions>? configure = null)
    {
        foreach (string? zone in zones)
        {
            await cluster.StartAsync(
                $"w{cluster.Hosts.Count + 1}",
                configure is null ? null : builder => builder.Services.AddNodeGroups(configure),
                new TestHostSetup { Zone = zone });
        }

        Listener[][] byGroup = new Listener[groups][];
        for (int i = 0; i < groups; i++)
        {
            string name = $"group-{i}";
            byGroup[i] = await Task.WhenAll(cluster.Hosts.Select(async host =>
            {
                IGroup group = await host.Node.JoinAsync(name);
                Listener listener = new(host, group, group.Subscribe(Listener.Blobs));
                _ = listener.ReadAsync(cluster);
                return listener;
            }));
        }

        await cluster.DelayAsync(Seconds(5));
        return byGroup;
    }

    /// <summary>Lets the first host publish in all groups side by side, and demands that all members get everything.</summary>
    /// <returns>The time from the last publication to the last arrival.</returns>
    private static async Task<TimeSpan> PublishAsync(TestCluster cluster, Listener[][] byGroup, int count, int bytes)
    {
        Listener[] all = [.. byGroup.SelectMany(static members => members)];
        await Task.WhenAll(byGroup.Select(members => members[0].PublishAsync(count, bytes)));
        TimeSpan published = cluster.Elapsed;
        while (cluster.Elapsed - published < Seconds(150) && all.Any(one => one.Received + one.Subscription.Lost < count))
        {
            await cluster.DelayAsync(Seconds(0.5));
        }

        Assert.That(all.Sum(one => count - one.Received), Is.Zero);
        Assert.That(cluster.FindEvents(EventIds.Deaths), Is.Empty);
        return cluster.Elapsed - published;
    }
}
