namespace NodeGroups.Testing.Tests;

/// <summary>What the healthy members get, from 20 seconds after the last member has fallen sick.</summary>
internal sealed class SickMemberTests
{
    private const int Upload = 2_500_000;

    public enum Sickness
    {
        /// <summary>The degree is in seconds.</summary>
        Lag,

        /// <summary>It pauses for the degree in seconds, and then runs for as long.</summary>
        Pauses,

        /// <summary>The degree is in bytes a second.</summary>
        ThinUpload,
    }

    private static object[][] Ladder =>
    [
        [Sickness.Lag, 1.7], [Sickness.Lag, 0.2], [Sickness.Lag, 0.9], [Sickness.Lag, 12.0], [Sickness.Pauses, 1.2],
        [Sickness.ThinUpload, 20_000.0], [Sickness.ThinUpload, 2_000.0], [Sickness.ThinUpload, 200.0],
    ];

    [TestCaseSource(nameof(Ladder))]
    [Sweep(HasDistinctCases = true)]
    public Task Message_between_healthy_members_should_not_wait(Sickness sickness, double degree) =>
        TestCluster.RunAsync(1, (sickness, degree), static async (cluster, given) =>
        {
            Listener[] all = await StartAsync(cluster, 4, given.sickness, given.degree);

            TimeSpan time = await MeasureNineOfTenAsync(cluster, all[..^1], count: 200, bytes: 100);

            Assert.That(time, Is.AtMost(Seconds(0.05)));
            await AssertNoLossAsync(cluster, all);
        });

    /// <summary>With this seed, the sick member is the root of the first twin tree.</summary>
    [TestCaseSource(nameof(Ladder))]
    [Sweep(HasDistinctCases = true)]
    public Task Stream_should_keep_its_share_of_the_link(Sickness sickness, double degree) =>
        TestCluster.RunAsync(2, (sickness, degree), static async (cluster, given) =>
        {
            const int Count = 1_000;
            const int Bytes = 30_000;
            Listener[] all = await StartAsync(cluster, 4, given.sickness, given.degree);

            TimeSpan time = await MeasureDeliveryAsync(cluster, all[..^1], Count, Bytes);

            Assert.That(Count * Bytes / time.TotalSeconds / Upload, Is.AtLeast(0.4));
            await AssertNoLossAsync(cluster, all);
        });

    [Test]
    [Category("Slow")]
    public Task Stream_should_keep_forwarders_whose_probes_only_wait_behind_it() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Listener[] all = await StartAsync(cluster, 4, Sickness.Lag, degree: 0);

            TimeSpan time = await MeasureDeliveryAsync(cluster, all, count: 1_500, bytes: 30_000);

            Assert.That(1_500 * 30_000 / time.TotalSeconds / Upload, Is.AtLeast(0.85));
        });

    [Test]
    public Task Large_message_should_not_wait_for_a_slow_parent() => TestCluster.RunAsync(1, static async cluster =>
    {
        Listener[] all = await StartAsync(cluster, 4, Sickness.Lag, 0.9);

        TimeSpan time = await MeasureNineOfTenAsync(cluster, all[..^1], count: 20, bytes: 100_000);

        Assert.That(time, Is.AtMost(Seconds(0.15)));
        await AssertNoLossAsync(cluster, all);
    });

    [Test]
    public Task Tree_should_not_wait_for_a_slow_forwarder() => TestCluster.RunAsync(1, static async cluster =>
    {
        Listener[] all = await StartAsync(cluster, 12, Sickness.Lag, 0.9);

        TimeSpan time = await MeasureNineOfTenAsync(cluster, all[..^1], count: 100, bytes: 2_000);

        Assert.That(time, Is.AtMost(Seconds(0.015)));
        await AssertNoLossAsync(cluster, all);
    });

    private static async Task<Listener[]> StartAsync(TestCluster cluster, int count, Sickness sickness, double degree)
    {
        Listener[] all = await Listener.StartManyAsync(cluster, count);
        Array.ForEach(all, static one => one.Host.UploadLimit = Upload);
        await cluster.DelayAsync(Seconds(10));
        TestHost sick = all[^1].Host;
        switch (sickness)
        {
            case Sickness.Lag:
                sick.Lag = Seconds(degree);
                break;
            case Sickness.Pauses:
                _ = PauseAsync(cluster, sick, Seconds(degree));
                break;
            default:
                sick.UploadLimit = (long)degree;
                break;
        }

        await cluster.DelayAsync(Seconds(20));
        return all;
    }

    private static async Task PauseAsync(TestCluster cluster, TestHost host, TimeSpan pause)
    {
        for (int i = 0; i < 40; i++)
        {
            cluster.Pause(host, pause);
            await Task.Delay(2 * pause, cluster.Clock);
        }
    }

    /// <summary>Lets the first listener publish, and returns the time until all have received that.</summary>
    private static Task<TimeSpan> MeasureDeliveryAsync(TestCluster cluster, Listener[] healthy, int count, int bytes)
    {
        int total = healthy[0].Received + count;
        return cluster.MeasureAsync(async () =>
        {
            await healthy[0].PublishAsync(count, bytes);
            await cluster.UntilAsync(() => healthy.All(one => one.Received == total));
        });
    }

    /// <summary>Publishes ten messages a second, and returns the time within which nine of ten arrive. A message that
    /// is held also delays those that fall due meanwhile.</summary>
    private static async Task<TimeSpan> MeasureNineOfTenAsync(
        TestCluster cluster, Listener[] healthy, int count, int bytes)
    {
        TimeSpan start = cluster.Elapsed;
        List<TimeSpan> times = [];
        for (int i = 0; i < count; i++)
        {
            TimeSpan due = start + (i * Seconds(0.1));
            await cluster.DelayAsync(TimeSpan.FromTicks(Math.Max(0, (due - cluster.Elapsed).Ticks)));
            await MeasureDeliveryAsync(cluster, healthy, count: 1, bytes);
            times.Add(cluster.Elapsed - due);
        }

        return times.Order().ElementAt(count * 9 / 10);
    }

    /// <summary>Cures the sick member, which must get all messages, too.</summary>
    private static async Task AssertNoLossAsync(TestCluster cluster, Listener[] all)
    {
        all[^1].Host.Lag = TimeSpan.Zero;
        all[^1].Host.UploadLimit = Upload;
        await cluster.UntilAsync(() => all.All(one => one.Received + one.Subscription.Lost == all[0].Received));
        Assert.That(all.Select(static one => one.Subscription.Lost), Is.All.Zero);
    }
}
