namespace NodeGroups.Testing.Tests;

/// <summary>Streams and large messages where the links are slow or long.</summary>
internal sealed class LimitedLinkTests
{
    private const int Upload = 1_000_000;

    public enum Trouble
    {
        Paused,
        Killed,
        Lagging,
        SlowUpload,
        CutFromPublisher,
    }

    [TestCase(5, 1_000)]
    [TestCase(12, 1_000)]
    [TestCase(12, 20_000)]
    [Sweep]
    public Task Stream_should_get_most_of_its_publishers_link(int members, int bytes) =>
        TestCluster.RunAsync(1, (members, bytes), static async (cluster, given) =>
        {
            Listener[] all = await StartAsync(cluster, given.members, Upload);

            Assert.That(await MeasureShareAsync(cluster, all, 9 * Upload / given.bytes, given.bytes), Is.AtLeast(0.6));
            Assert.That(all.Max(static one => one.Host.BytesSent), Is.LessThan(1.5 * 9 * Upload));
        });

    [TestCase(2, 250_000, 0)]
    [TestCase(3, 500_000, 0)]
    [TestCase(3, 500_000, 5_000)]
    [TestCase(9, 250_000, 0)]
    [Sweep(HasDistinctCases = true)]
    public Task Publisher_should_not_run_ahead_of_its_own_slow_link(int members, int upload, int lightBefore) =>
        TestCluster.RunAsync(1, (members, upload, lightBefore), static async (cluster, given) =>
        {
            Listener[] all = await StartAsync(cluster, given.members, given.upload);
            await all[0].PublishAsync(given.lightBefore, bytes: 8);

            await all[0].PublishAsync(60, bytes: 60_000);

            Assert.That(all.Min(static one => one.Received), Is.AtLeast(given.lightBefore + 50));
            await cluster.UntilAsync(() => all.All(one => one.Received == given.lightBefore + 60));
            Assert.That(cluster.FindEvents(EventIds.Deaths), Is.Empty);
        });

    [TestCase(9)]
    [TestCase(12)]
    [Sweep]
    public Task Stream_should_need_little_repair_where_each_message_fills_the_link_for_long(int members) =>
        TestCluster.RunAsync(1, members, static async (cluster, members) =>
        {
            cluster.Latency = Seconds(0.015);
            Listener[] all = await StartAsync(cluster, members, upload: 250_000);

            await MeasureShareAsync(cluster, all, count: 80, bytes: 60_000);

            Assert.That(all[0].Host.BytesSent, Is.LessThan(3 * 80 * 60_000));
        });

    [TestCase(Trouble.Paused)]
    [TestCase(Trouble.Killed)]
    [TestCase(Trouble.Lagging)]
    [TestCase(Trouble.SlowUpload)]
    [TestCase(Trouble.CutFromPublisher)]
    [Sweep(HasDistinctCases = true)]
    [Seeds]
    public Task Stream_should_stay_ahead_of_a_broadcast_when_a_forwarder_falls_sick(Trouble trouble) =>
        Seeded.RunAsync([1, 2, 3, 4], trouble, static async (cluster, trouble) =>
        {
            Listener[] all = await StartAsync(cluster, 10, Upload);
            Task<double> share = MeasureShareAsync(cluster, all[..^1], count: 8_000, bytes: 1_000);
            await cluster.DelayAsync(Seconds(2));

            Cause(trouble, cluster, all[0].Host, all[^1].Host);

            Assert.That(await share, Is.GreaterThan(2.0 / 9));
        });

    [TestCase(2)]
    [TestCase(20)]
    [Sweep]
    public Task Burst_after_a_pause_should_not_block_the_usual_route(int pause) =>
        TestCluster.RunAsync(1, pause, static async (cluster, pause) =>
        {
            Listener[] all = await StartAsync(cluster, 9, Upload);
            await MeasureShareAsync(cluster, all, count: 150, bytes: 30_000);
            await cluster.DelayAsync(Seconds(pause));
            long before = all[0].Host.BytesSent;

            await MeasureShareAsync(cluster, all, count: 100, bytes: 30_000);

            Assert.That(all[0].Host.BytesSent - before, Is.LessThan(1.7 * 100 * 30_000));
        });

    [Test]
    public Task Origin_should_not_repair_for_all_members_while_its_tree_is_only_slow() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Listener[] all = await StartAsync(cluster, 16, Upload);

            await MeasureShareAsync(cluster, all, count: 2, bytes: 60_000);

            Assert.That(all[0].Host.Node.GetStatus().Totals.PayloadsRepaired, Is.AtMost(2 * 4));
        });

    [Test]
    [Category("Slow")]
    public Task Members_should_share_the_repair_when_the_root_of_a_twin_tree_stops() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            cluster.Latency = Seconds(0.015);
            Listener[] all = await StartAsync(cluster, 40, Upload);
            Task publishing = all[0].PublishAsync(2_000, bytes: 4_000);
            await cluster.UntilAsync(() => all[1].Received > 800 && all.Any(static one => one.LastHops == 1));
            Listener root = all.First(static one => one.LastHops == 1);

            cluster.Pause(root.Host, Seconds(600));

            await publishing;
            await cluster.UntilAsync(() => all.All(one => one == root || one.Received == 2_000));
            long[] repaired = [.. all.Select(static one => one.Host.Node.GetStatus().Totals.PayloadsRepaired)];
            Assert.That((double)repaired[0] / repaired.Sum(), Is.LessThan(0.25));
        });

    [Test]
    public Task Member_that_does_not_know_twin_trees_should_get_the_stream_as_a_leaf() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Listener[] others = await StartAsync(cluster, 9, Upload);
            Listener leaf = await Listener.StartAsync(cluster, new() { Strategy = GossipStrategies.FromName("broadcast")! });
            _ = leaf.ReadAsync(cluster);
            await cluster.DelayAsync(Seconds(1));

            Assert.That(await MeasureShareAsync(cluster, [.. others, leaf], 4_000, bytes: 1_000), Is.AtLeast(0.35));
            Assert.That(others.Sum(static one => one.Host.Node.GetStatus().Totals.PayloadsRepaired), Is.LessThan(400));
        });

    [Test]
    public Task Steady_stream_that_needs_the_twin_trees_should_not_return_to_a_broadcast() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            const int PerSecond = 100;
            Listener[] all = await StartAsync(cluster, 9, Upload);
            TimeSpan start = cluster.Elapsed;
            List<TimeSpan> delays = [];
            for (int i = 0; i < 12 * PerSecond; i++)
            {
                TimeSpan due = start + Seconds((double)i / PerSecond);
                await cluster.DelayAsync(due > cluster.Elapsed ? due - cluster.Elapsed : TimeSpan.Zero);
                await all[0].PublishAsync(1, bytes: Upload / 2 / PerSecond);

                // The stream needs the first seconds to move to the trees.
                delays.Add(i < 3 * PerSecond ? TimeSpan.Zero : cluster.Elapsed - due);
            }

            Assert.That(delays.Max(), Is.LessThan(Seconds(0.3)));
        });

    [Test]
    public Task Single_message_should_take_one_hop_again_after_a_stream() => TestCluster.RunAsync(1, static async cluster =>
    {
        Listener[] all = await StartAsync(cluster, 8, Upload);
        cluster.Latency = Seconds(0.02);
        await MeasureShareAsync(cluster, all, 2_000, bytes: 1_000);
        await cluster.DelayAsync(Seconds(1.5));

        await all[0].PublishAsync(1, bytes: 10);

        await cluster.UntilAsync(() => all.All(static one => one.Received == 2_001), Seconds(0.03));
    });

    [Test]
    public Task Members_that_all_fill_their_links_should_keep_broadcasting() => TestCluster.RunAsync(1, static async cluster =>
    {
        Listener[] all = await StartAsync(cluster, 5, Upload);

        await Task.WhenAll(all.Select(static one => one.PublishAsync(1_000, bytes: 1_000)));

        await cluster.UntilAsync(() => all.All(static one => one.Received == 5_000));
        IEnumerable<NodeTotals> totals = all.Select(static one => one.Host.Node.GetStatus().Totals);
        Assert.That(totals.Select(static one => one.PayloadsSent - one.PayloadsRepaired), Is.All.EqualTo(4 * 1_000));
    });

    /// <remarks>Among 16 members at 2 Mbit/s, one seed in seven has a single failed probe.</remarks>
    [TestCase(16, 3_125_000, 8_000_000, 0)]
    [TestCase(5, 250_000, 4_000_000, 0)]
    [TestCase(10, 250_000, 4_000_000, 0, Category = SoakAttribute.Categories)]
    [TestCase(16, 250_000, 4_000_000, 1, Category = SoakAttribute.Categories)]
    [Category("Slow")]
    public Task Large_message_should_fail_no_probe_on_slow_links(int members, int upload, int bytes, int tolerated) =>
        TestCluster.RunAsync(1, (members, upload, bytes, tolerated), static async (cluster, given) =>
        {
            cluster.Latency = Seconds(0.03);
            Listener[] all = await StartAsync(cluster, given.members, given.upload);

            Assert.That(await MeasureShareAsync(cluster, all, count: 2, given.bytes), Is.AtLeast(0.6));
            Assert.That(all.Sum(static one => one.Host.Node.GetStatus().Totals.ProbesFailed), Is.AtMost(given.tolerated));
        });

    [Test]
    public Task Large_message_should_not_be_given_up_while_it_waits_behind_earlier_ones() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Listener[] all = await StartAsync(cluster, 2, upload: 250_000);

            await all[0].PublishAsync(10, bytes: 2_000_000);

            await cluster.DelayAsync(Seconds(100));
            Assert.That(all[1].Received, Is.EqualTo(10));
        });

    [TestCase(1_000_000)]
    [TestCase(250_000)]
    [Sweep]
    public Task Origin_should_upload_one_copy_although_its_forwarders_are_slow(int upload) =>
        TestCluster.RunAsync(7, upload, static async (cluster, upload) =>
        {
            cluster.Latency = Seconds(0.03);
            Listener[] all = await StartAsync(cluster, 5, upload);

            await MeasureShareAsync(cluster, all, count: 1, bytes: 8_000_000);

            Assert.That(all[0].Host.BytesSent, Is.LessThan(1.25 * 8_000_000));
        });

    [Test]
    public Task Chunks_should_fill_a_distant_link() => TestCluster.RunAsync(1, static async cluster =>
    {
        cluster.Latency = Seconds(0.015);
        Listener[] all = await StartAsync(cluster, 3, upload: 25_000_000);

        Assert.That(await MeasureShareAsync(cluster, all, count: 400, bytes: 100_000), Is.AtLeast(0.5));
    });

    private static void Cause(Trouble trouble, TestCluster cluster, TestHost publisher, TestHost sick)
    {
        switch (trouble)
        {
            case Trouble.Paused:
                cluster.Pause(sick, Seconds(600));
                break;
            case Trouble.Killed:
                cluster.Kill(sick);
                break;
            case Trouble.Lagging:
                sick.Lag = Seconds(0.3);
                break;
            case Trouble.SlowUpload:
                sick.UploadLimit = Upload / 20;
                break;
            default:
                cluster.Cut(publisher, sick);
                break;
        }
    }

    private static async Task<Listener[]> StartAsync(TestCluster cluster, int count, int upload)
    {
        Listener[] all = await Listener.StartManyAsync(cluster, count);
        Array.ForEach(all, one => one.Host.UploadLimit = upload);
        return all;
    }

    /// <summary>Lets the first listener publish, and returns the share of its link that each has received.</summary>
    private static async Task<double> MeasureShareAsync(TestCluster cluster, Listener[] all, int count, int bytes)
    {
        int total = all[0].Received + count;
        TimeSpan time = await cluster.MeasureAsync(async () =>
        {
            await all[0].PublishAsync(count, bytes);
            await cluster.UntilAsync(() => all.All(one => one.Received == total));
        });
        return (double)count * bytes / time.TotalSeconds / all[0].Host.UploadLimit!.Value;
    }
}
