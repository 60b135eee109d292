namespace NodeGroups.Testing.Tests;

/// <summary>A disturbance can change the route of a stream. Afterwards, the stream has to return to its former
/// route.</summary>
[Category("Slow")]
internal sealed class RouteRecoveryTests
{
    private const long Gigabit = 125_000_000;

    public enum Disturbance
    {
        /// <summary>All members lag by 30 ms for half a second.</summary>
        ShortLag,

        /// <summary>All members lag by 400 ms for three seconds.</summary>
        LongLag,

        /// <summary>All receivers pause for a second.</summary>
        Pause,

        /// <summary>All receivers pause for a second, and again two seconds later.</summary>
        TwoPauses,

        /// <summary>The publisher's link has 10 Mbit/s for three seconds.</summary>
        NarrowLink,
    }

    [TestCase(Disturbance.ShortLag, 12, 2_000, 300)]
    [TestCase(Disturbance.ShortLag, 12, 4_000, 400)]
    [TestCase(Disturbance.LongLag, 12, 2_000, 300)]
    [TestCase(Disturbance.Pause, 12, 200, 300)]
    [TestCase(Disturbance.TwoPauses, 5, 2_000, 300)]
    [TestCase(Disturbance.TwoPauses, 12, 10_000, 200)]
    [TestCase(Disturbance.TwoPauses, 5, 200_000, 10)]
    [TestCase(Disturbance.NarrowLink, 12, 4_000, 400)]
    public Task Stream_should_return_to_its_route_within_seven_seconds(
        Disturbance disturbance, int members, int bytes, int perSecond) =>
        TestCluster.RunAsync(1, (disturbance, members, bytes, perSecond), static async (cluster, given) =>
        {
            Listener[] all = await StartAsync(cluster, given.members, Gigabit);
            using CancellationTokenSource end = new();
            Task stream = PublishAsync(cluster, all[0], given.bytes, given.perSecond, end.Token);
            await cluster.DelayAsync(Seconds(2));
            double before = await MeasureUploadAsync(cluster, all[0].Host);

            await DisturbAsync(cluster, given.disturbance);
            double disturbed = await MeasureUploadAsync(cluster, all[0].Host);
            await cluster.DelayAsync(Seconds(6));
            double after = await MeasureUploadAsync(cluster, all[0].Host);

            await end.CancelAsync();
            await stream;
            Assert.That(disturbed, Is.Not.EqualTo(before).Within(25).Percent, "The disturbance changes the route.");
            Assert.That(after, Is.EqualTo(before).Within(5).Percent);
        });

    private static async Task<Listener[]> StartAsync(TestCluster cluster, int members, long upload)
    {
        Listener[] all = await Listener.StartManyAsync(cluster, members);
        Array.ForEach(all, one => one.Host.UploadLimit = upload);
        await cluster.DelayAsync(Seconds(10));
        return all;
    }

    private static async Task PublishAsync(
        TestCluster cluster, Listener publisher, int bytes, int perSecond, CancellationToken end)
    {
        List<Task> publications = [];
        while (!end.IsCancellationRequested)
        {
            publications.Add(publisher.PublishAsync(count: 1, bytes));
            await cluster.DelayAsync(Seconds(1.0 / perSecond));
        }

        await Task.WhenAll(publications);
    }

    /// <summary>Returns the bytes that a host sends in the next second. They show the route of its stream.</summary>
    private static async Task<double> MeasureUploadAsync(TestCluster cluster, TestHost host)
    {
        long before = host.BytesSent;
        await cluster.DelayAsync(Seconds(1));
        return host.BytesSent - before;
    }

    private static async Task DisturbAsync(TestCluster cluster, Disturbance disturbance)
    {
        switch (disturbance)
        {
            case Disturbance.ShortLag:
                await LagAsync(cluster, lag: 0.03, seconds: 0.5);
                break;
            case Disturbance.LongLag:
                await LagAsync(cluster, lag: 0.4, seconds: 3);
                break;
            case Disturbance.Pause:
                await PauseReceiversAsync(cluster);
                break;
            case Disturbance.TwoPauses:
                await PauseReceiversAsync(cluster);
                await cluster.DelayAsync(Seconds(2));
                await PauseReceiversAsync(cluster);
                break;
            default:
                cluster.Hosts[0].UploadLimit = Gigabit / 100;
                await cluster.DelayAsync(Seconds(3));
                cluster.Hosts[0].UploadLimit = Gigabit;
                break;
        }
    }

    private static async Task LagAsync(TestCluster cluster, double lag, double seconds)
    {
        TestHost[] hosts = [.. cluster.Hosts];
        Array.ForEach(hosts, host => host.Lag = Seconds(lag));
        await cluster.DelayAsync(Seconds(seconds));
        Array.ForEach(hosts, static host => host.Lag = TimeSpan.Zero);
    }

    private static Task PauseReceiversAsync(TestCluster cluster)
    {
        foreach (TestHost receiver in cluster.Hosts.Skip(1))
        {
            cluster.Pause(receiver, Seconds(1));
        }

        return cluster.DelayAsync(Seconds(1));
    }
}
