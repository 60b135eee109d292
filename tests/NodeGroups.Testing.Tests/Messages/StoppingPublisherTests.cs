using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Testing.Tests;

/// <summary>What was published before an orderly stop arrives.</summary>
internal sealed class StoppingPublisherTests
{
    [TestCase(5, 3, 100_000)]
    [TestCase(5, 1, 100)]
    [TestCase(1, 2, 1_000_000)]
    [TestCase(18, 3, 100_000)]
    [Sweep(HasDistinctCases = true)]
    public Task Short_jobs_should_lose_nothing_and_wait_for_no_timer(int members, int count, int bytes) =>
        TestCluster.RunAsync(1, new Load(members, count, bytes), static async (cluster, load) =>
        {
            Listener[] staying = await Listener.StartManyAsync(cluster, load.Members);
            for (int jobs = 1; jobs <= 10; jobs++)
            {
                Listener job = await Listener.StartAsync(cluster);
                if (jobs % 2 == 0)
                {
                    await job.Group.WaitForMembersAsync(load.Members + 1);
                }

                await job.PublishAsync(load.Count, load.Bytes);
                TimeSpan stop = await cluster.MeasureAsync(() => cluster.StopAsync(job.Host));

                Assert.That(staying.Select(one => one.Received), Is.All.EqualTo(jobs * load.Count));
                Assert.That(stop, Is.LessThan(Seconds(0.1)));
                await cluster.DelayAsync(Seconds(1));
            }
        });

    [TestCase(6, 1, 100_000)]
    [TestCase(4, 3, 2_000_000)]
    [Sweep]
    public Task Publishers_that_stop_together_should_lose_nothing(int members, int count, int bytes) =>
        TestCluster.RunManyAsync([1, 2, 3, 4], new Load(members, count, bytes), static async (cluster, load) =>
        {
            Listener[] all = await Listener.StartManyAsync(cluster, load.Members);

            TimeSpan stop = await cluster.MeasureAsync(() => PublishAndStopAsync(cluster, all[..3], load));

            Assert.That(all[3..].Select(one => one.Received), Is.All.EqualTo(3 * load.Count));
            Assert.That(stop, Is.LessThan(Seconds(0.5)));
        });

    [TestCase(3, 1, 10_000_000, 1, 1_000_000)]
    [TestCase(6, 2, 1_500_000, 3, 1_000_000)]
    [TestCase(2, 20, 100_000, 1, 200_000)]
    [TestCase(2, 40, 60_000, 1, 200_000)]
    [TestCase(5, 50, 60_000, 2, 1_000_000)]
    [TestCase(3, 5000, 1000, 2, 1_000_000)]
    [Sweep(HasDistinctCases = true)]
    [Seeds]
    public Task Stop_should_last_as_long_as_a_limited_upload_needs(
        int members, int count, int bytes, int stopping, int upload) =>
        Seeded.RunAsync(
            [1, 2], new Load(members, count, bytes, stopping, upload), static async (cluster, load) =>
            {
                Listener[] all = await Listener.StartManyAsync(cluster, load.Members);
                Array.ForEach(all, one => one.Host.UploadLimit = load.Upload);

                await PublishAndStopAsync(cluster, all[..load.Stopping], load);
                await cluster.DelayAsync(Seconds(20));

                Assert.That(
                    all[load.Stopping..].Select(one => one.Received), Is.All.EqualTo(load.Stopping * load.Count));
            });

    [Test]
    public Task Handler_should_publish_a_burst_while_its_node_stops() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Listener[] all = await Listener.StartManyAsync(cluster, 10);
            RpcMethod<int, Nothing> publish = RpcMethod.Create<int, Nothing>("publish");
            all[0].Host.Node.Handle(publish, async (count, _, cancellationToken) =>
            {
                await Task.Delay(Seconds(1), cluster.Clock, cancellationToken);
                await all[0].PublishAsync(count, bytes: 200);
            });
            Task call = all[1].Host.Node.CallAsync(all[0].Host.Address, publish, 200).AsTask();
            await cluster.DelayAsync(Seconds(0.1));

            TimeSpan stop = await cluster.MeasureAsync(() => cluster.StopAsync(all[0].Host));

            await call;
            await cluster.UntilAsync(() => all.Skip(1).All(one => one.Received == 200), Seconds(1));
            Assert.That(stop, Is.LessThan(Seconds(2)));
        });

    [Test]
    public Task Stop_should_not_wait_long_for_a_member_that_fetches_nothing() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Listener[] all = await Listener.StartManyAsync(cluster, 3);
            cluster.Pause(all[2].Host, Seconds(10));
            await all[0].PublishAsync(1, 100_000);

            TimeSpan leaving = await cluster.MeasureAsync(() => all[0].Group.DisposeAsync().AsTask());

            Assert.That(leaving, Is.LessThan(Seconds(4.5)));
            await cluster.UntilAsync(() => all[1].Received == 1 && all[2].Received == 1, Seconds(30));
        });

    [Test]
    public Task Joining_member_should_not_report_earlier_large_messages_as_lost() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost host = await cluster.StartAsync("small", builder => builder.Services.AddNodeGroups(options =>
                options.Gossip = options.Gossip with
                {
                    PayloadBytesLimit = 500_000,
                    Large = options.Gossip.Large with { BytesLimit = 1_000_000 },
                }));
            IGroup group = await host.Node.JoinAsync("orders");
            await new Listener(host, group, group.Subscribe(Listener.Blobs)).PublishAsync(8, 100_000);

            Listener late = await Listener.StartAsync(cluster);
            _ = late.ReadAsync(cluster);
            await cluster.DelayAsync(Seconds(40));

            Assert.That((late.Received, late.Subscription.Lost), Is.EqualTo((5, 0)));
        });

    private static Task PublishAndStopAsync(TestCluster cluster, Listener[] publishers, Load load) =>
        Task.WhenAll(publishers.Select(async publisher =>
        {
            await publisher.PublishAsync(load.Count, load.Bytes);
            await cluster.StopAsync(publisher.Host);
        }));

    internal sealed record Load(int Members, int Count, int Bytes, int Stopping = 0, int Upload = 0);
}
