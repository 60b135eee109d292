namespace NodeGroups.Testing.Tests;

/// <summary>With <see cref="SlowReceiverPolicy.HoldPublishers"/>, a reader that advances loses nothing.</summary>
internal sealed class SlowReaderTests
{
    private static readonly GroupOptions s_holding = new() { SlowReceivers = SlowReceiverPolicy.HoldPublishers };

    [Test]
    public Task Publisher_should_follow_the_pace_of_a_reader_in_short_waits() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            (Listener[] publishers, Listener reader) = await StartAsync(cluster, 1, new SubscriptionOptions());
            _ = reader.ReadAsync(cluster, perSecond: 500);
            for (int sent = 0; sent < 80_000; sent += 50)
            {
                TimeSpan wait = await cluster.MeasureAsync(() => publishers[0].PublishAsync(50, 16));
                Assert.That(wait, Is.LessThan(Seconds(1)));
                await cluster.DelayAsync(Seconds(0.01));
            }

            Assert.That(reader.Subscription.Dropped, Is.Zero);
        });

    [TestCase(65_536, 1 << 28, 66_000, 16, 100)]
    [TestCase(10_000, 1 << 28, 40_000, 16, 100)]
    [TestCase(65_536, 20_000_000, 6000, 10_000, 30)]
    [Sweep(HasDistinctCases = true)]
    public Task Waits_should_be_short_after_a_burst(int limit, int bytesLimit, int count, int bytes, int perSecond) =>
        TestCluster.RunAsync(1, new Load(limit, bytesLimit, count, bytes, perSecond, 1, 1), static async (cluster, load) =>
        {
            SubscriptionOptions buffer = new() { BufferLimit = load.Limit, BufferBytesLimit = load.BytesLimit };
            (Listener[] publishers, Listener reader) = await StartAsync(cluster, 1, buffer);
            _ = reader.ReadAsync(cluster, load.PerSecond);
            List<TimeSpan> waits = [];
            for (int sent = 0; sent < load.Count; sent += 10)
            {
                waits.Add(await cluster.MeasureAsync(() => publishers[0].PublishAsync(10, load.Bytes)));
            }

            Assert.That(waits.Max(), Is.InRange(Seconds(0.1), Seconds(3)));
            Assert.That(reader.Subscription.Dropped, Is.Zero);
        });

    [TestCase(1, 1, 100, 16, 0.1, 1, 1)]
    [TestCase(100, 1 << 28, 70_000, 16, 5, 1, 1)]
    [TestCase(65_536, 100_000, 2000, 10_000, 20, 3, 1)]
    [TestCase(65_536, 1_000_000, 100, 200_000, 1, 2, 1)]
    [TestCase(1, 1, 10, 100_000, 0.5, 1, 20)]
    [Sweep(HasDistinctCases = true)]
    public Task Reader_that_advances_should_lose_nothing(
        int limit, int bytesLimit, int count, int bytes, double perSecond, int nodes, int tasks) =>
        TestCluster.RunAsync(
            1, new Load(limit, bytesLimit, count, bytes, perSecond, nodes, tasks), static async (cluster, load) =>
            {
                SubscriptionOptions buffer = new() { BufferLimit = load.Limit, BufferBytesLimit = load.BytesLimit };
                (Listener[] publishers, Listener reader) = await StartAsync(cluster, load.Nodes, buffer);
                _ = reader.ReadAsync(cluster, load.PerSecond);
                Task publishing = Task.WhenAll(publishers
                    .SelectMany(one => Enumerable.Repeat(one, load.Tasks))
                    .Select(one => one.PublishAsync(load.Count, load.Bytes)));

                await cluster.DelayAsync(Seconds(100));
                Assert.That(reader.Received, Is.GreaterThan(90 * load.PerSecond));
                _ = reader.ReadAsync(cluster);
                await publishing;
                await cluster.DelayAsync(Seconds(1));

                Assert.That(reader.Received, Is.EqualTo(load.Count * load.Nodes * load.Tasks));
            });

    [Test]
    public Task Stopped_reader_should_hold_once_and_cost_a_slow_one_beside_it_nothing() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            SubscriptionOptions buffer = new() { BufferBytesLimit = 10_000 };
            (Listener[] publishers, Listener reader) = await StartAsync(cluster, 1, buffer);
            ISubscription<ReadOnlyMemory<byte>> stopped = reader.Group.Subscribe(Listener.Blobs, buffer);
            _ = reader.ReadAsync(cluster, perSecond: 10);
            List<double> waits = [];
            for (int i = 0; i < 1000; i++)
            {
                waits.Add((await cluster.MeasureAsync(() => publishers[0].PublishAsync(1, 1000))).TotalSeconds);
                await cluster.DelayAsync(Seconds(0.01));
            }

            await cluster.UntilAsync(() => reader.Received == 1000, Seconds(2));
            Assert.That(waits.Where(wait => wait > 1), Is.EqualTo([30.0]).Within(1.5));
            Assert.That(stopped.Dropped, Is.EqualTo(990));
        });

    private static async Task<(Listener[] Publishers, Listener Reader)> StartAsync(
        TestCluster cluster, int publishers, SubscriptionOptions buffer)
    {
        Listener[] started = await Listener.StartManyAsync(cluster, publishers, s_holding);
        Listener reader = await Listener.StartAsync(cluster, s_holding, buffer);
        await cluster.DelayAsync(Seconds(1));
        return (started, reader);
    }

    internal sealed record Load(
        int Limit, int BytesLimit, int Count, int Bytes, double PerSecond, int Nodes, int Tasks);
}
