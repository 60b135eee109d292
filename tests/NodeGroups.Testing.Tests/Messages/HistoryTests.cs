namespace NodeGroups.Testing.Tests;

/// <summary>The messages that a new member fetches from before its join.</summary>
internal sealed class HistoryTests
{
    [TestCase(1, 200, 10_000, 100_000)]
    [TestCase(3, 200, 10_000, 100_000)]
    [TestCase(2, 10_000, 200, 200_000)]
    [TestCase(2, 300, 60_000, 1_000_000)]
    [Sweep(HasDistinctCases = true)]
    [Seeds]
    public Task History_should_cross_a_slow_link_once_and_raise_no_suspicion(
        int members, int count, int bytes, int upload) =>
        Seeded.RunAsync([1, 2], (members, count, bytes, upload), static async (cluster, given) =>
        {
            Listener[] old = await Listener.StartManyAsync(cluster, given.members);
            await old[0].PublishAsync(given.count, given.bytes);
            await cluster.DelayAsync(Seconds(1));
            Array.ForEach(old, one => one.Host.UploadLimit = given.upload);
            long before = old.Sum(static one => one.Host.BytesSent);

            Listener next = await Listener.StartAsync(cluster);
            _ = next.ReadAsync(cluster);

            await cluster.UntilAsync(() => next.Received == given.count, Seconds(30));
            await cluster.DelayAsync(Seconds(20));
            long sent = old.Sum(static one => one.Host.BytesSent) - before;
            Assert.That(sent, Is.LessThan(1.25 * given.count * given.bytes));
            Assert.That(cluster.FindEvents(EventIds.Suspicions), Is.Empty);
        });

    [TestCase(1, 100)]
    [TestCase(3, 60)]
    [Sweep]
    public Task Join_during_a_stream_should_hold_neither_the_publisher_nor_new_messages(int joiners, int perSecond) =>
        TestCluster.RunAsync(1, (joiners, perSecond), static async (cluster, given) =>
        {
            Listener[] old = await Listener.StartManyAsync(cluster, 4);
            Array.ForEach(old, static one => one.Host.UploadLimit = 2_500_000);
            TimeSpan longestWait = default;
            TimeSpan longestDelay = default;
            Task publishing = PublishAsync();
            await cluster.DelayAsync(Seconds(60));

            int[] received = await Task.WhenAll(Enumerable.Range(0, given.joiners).Select(_ => JoinAsync()));

            await publishing;
            Assert.That(longestWait, Is.LessThan(Seconds(3)));
            Assert.That(longestDelay, Is.LessThan(Seconds(5)));
            Assert.That(received, Is.All.AtLeast(29 * given.perSecond));

            async Task PublishAsync()
            {
                for (int left = 90 * given.perSecond; left > 0; left--)
                {
                    byte[] message = new byte[4000];
                    BitConverter.TryWriteBytes(message, cluster.Elapsed.Ticks);
                    message[^1] = left == 1 ? (byte)1 : (byte)0;
                    TimeSpan wait = await cluster.MeasureAsync(() => old[0].Group.GossipAsync(Listener.Blobs, message).AsTask());
                    longestWait = wait > longestWait ? wait : longestWait;
                    await cluster.DelayAsync(Seconds(1.0 / given.perSecond));
                }
            }

            async Task<int> JoinAsync()
            {
                TimeSpan started = cluster.Elapsed;
                Listener next = await Listener.StartAsync(cluster);
                int count = 0;
                await foreach (Rumor<ReadOnlyMemory<byte>> message in next.Subscription)
                {
                    TimeSpan published = new(BitConverter.ToInt64(message.Value.Span));
                    if (published > started)
                    {
                        count++;
                        longestDelay = cluster.Elapsed - published > longestDelay ? cluster.Elapsed - published : longestDelay;
                    }

                    if (message.Value.Span[^1] == 1)
                    {
                        break;
                    }
                }

                Assert.That(next.Subscription.Lost, Is.Zero);
                return count;
            }
        });

    [TestCase(1)]
    [TestCase(2)]
    [Sweep]
    public Task History_that_has_left_with_its_holders_should_not_hold_up_a_later_message(int members) =>
        TestCluster.RunManyAsync([1, 2], members, static async (cluster, members) =>
        {
            Topic<int> topic = Topic.Create<int>("news");
            Listener[] old = await Listener.StartManyAsync(cluster, members);
            await old[0].PublishAsync(200, 10_000);
            await cluster.DelayAsync(Seconds(1));
            Array.ForEach(old, static one => one.Host.UploadLimit = 200_000);
            Listener[] next = [await Listener.StartAsync(cluster), await Listener.StartAsync(cluster)];
            await using IAsyncEnumerator<Rumor<int>> news = next[0].Group.Subscribe(topic).GetAsyncEnumerator();

            await old[0].Group.GossipAsync(topic, 7);
            await Task.WhenAll(old.Select(one => cluster.StopAsync(one.Host)));

            Assert.That(await cluster.MeasureAsync(() => news.MoveNextAsync().AsTask()), Is.LessThan(Seconds(6)));
        });

    [TestCase(16_000, 16, 0.1)]
    [TestCase(2000, 10_000, 3)]
    [Sweep]
    public Task History_should_come_quickly_on_a_fast_link(int count, int bytes, double seconds) =>
        TestCluster.RunAsync(1, (count, bytes, seconds), static async (cluster, given) =>
        {
            Listener[] old = await Listener.StartManyAsync(cluster, 2);
            await old[0].PublishAsync(given.count, given.bytes);
            await cluster.DelayAsync(Seconds(1));

            Listener next = await Listener.StartAsync(cluster);
            _ = next.ReadAsync(cluster);

            TimeSpan time = await cluster.MeasureAsync(() => cluster.UntilAsync(() => next.Received == given.count));
            Assert.That(time, Is.LessThan(Seconds(given.seconds)));
        });
}
