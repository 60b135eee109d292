namespace NodeGroups.Testing.Tests;

/// <summary>What repair costs for messages at an everyday rate, and how soon it helps.</summary>
internal sealed class LoneMessageTests
{
    [TestCase(5)]
    [TestCase(20)]
    [Sweep]
    public Task Lone_message_should_cost_little_more_traffic_than_one_in_a_stream(int members) =>
        TestCluster.RunAsync(1, members, static async (cluster, members) =>
        {
            Listener[] all = await Listener.StartManyAsync(cluster, members);
            await cluster.DelayAsync(Seconds(10));

            double inStream = await MeasureTrafficAsync(rate: 200);
            double alone = await MeasureTrafficAsync(rate: 10);

            Assert.That(alone / inStream, Is.LessThan(1.5));

            async Task<double> MeasureTrafficAsync(int rate)
            {
                long before = all.Sum(static one => one.Host.BytesSent);
                for (int i = 0; i < 200; i++)
                {
                    await all[0].PublishAsync(1, bytes: 190);
                    await cluster.DelayAsync(Seconds(1.0 / rate));
                }

                return all.Sum(static one => one.Host.BytesSent) - before;
            }
        });

    [Test]
    public Task Repair_should_be_quick_once_a_message_has_been_missed() =>
        TestCluster.RunManyAsync([1, 2, 3, 4, 5, 6], static async cluster =>
        {
            Listener[] all = await Listener.StartManyAsync(cluster, 5);
            await cluster.DelayAsync(Seconds(10));
            cluster.Cut(all[0].Host, all[1].Host);
            List<TimeSpan> times = [];

            for (int count = 1; count <= 10; count++)
            {
                await all[0].PublishAsync(1, bytes: 190);
                times.Add(await cluster.MeasureAsync(() => cluster.UntilAsync(() => all[1].Received == count)));
                await cluster.DelayAsync(Seconds(0.2));
            }

            Assert.That(times, Is.All.LessThan(Seconds(1)));
            Assert.That(times.Order().ElementAt(7), Is.LessThan(Seconds(0.02)));
        });
}
