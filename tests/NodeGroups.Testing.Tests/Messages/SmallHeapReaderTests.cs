using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using static NodeGroups.Testing.Tests.ClusterSteps;

namespace NodeGroups.Testing.Tests;

/// <summary>Many subscriptions on a host with the heap of a container of 256 MiB.</summary>
internal sealed class SmallHeapReaderTests
{
    private const int Heap = 192 << 20;

    private static readonly Topic<ReadOnlyMemory<byte>> s_rows = Topic.CreateBytes("rows");
    private static readonly Topic<ReadOnlyMemory<byte>> s_other = Topic.CreateBytes("other");

    [TestCase(200, 2000, 0)]
    [TestCase(1000, 600, 5)]
    public Task Paused_readers_should_keep_a_burst_of_small_messages(int readers, int messages, int milliseconds) =>
        TestCluster.RunAsync(1, (readers, messages, milliseconds), static async (cluster, test) =>
        {
            (IGroup publisher, IGroup reader) = await StartAsync(cluster);
            ISubscription<ReadOnlyMemory<byte>>[] subscriptions = Subscribe(reader, s_rows, test.readers);

            await PublishAsync(cluster, publisher, s_rows, test.messages, bytes: 200, test.milliseconds);

            Assert.That(subscriptions.Select(static one => one.Dropped), Is.All.Zero);
            Assert.That(await subscriptions[^1].Take(test.messages).CountAsync(), Is.EqualTo(test.messages));
        });

    [Test]
    public Task Paused_subscriber_should_have_a_quarter_of_the_heap() => TestCluster.RunAsync(1, static async cluster =>
    {
        int received = 0;
        TaskCompletionSource resumed = new();
        (IGroup publisher, _) = await StartAsync(cluster, host => host.Services.AddNodeGroupsSubscriber(
            s_rows,
            async (INode _, Rumor<ReadOnlyMemory<byte>> _, CancellationToken _) =>
            {
                await resumed.Task;
                received++;
            }));

        await PublishAsync(cluster, publisher, s_rows, count: 4500, bytes: 10_000);
        resumed.SetResult();
        await cluster.DelayAsync(Seconds(1));

        Assert.That(received, Is.EqualTo(4500));
    });

    /// <summary>The healthy reader of the first topic is behind by most of the share when the second topic needs
    /// room.</summary>
    [Test]
    public Task Healthy_reader_among_a_thousand_paused_ones_should_lose_nothing() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            (IGroup publisher, IGroup reader) = await StartAsync(cluster);
            ISubscription<ReadOnlyMemory<byte>>[] paused =
                [.. Subscribe(reader, s_rows, 500), .. Subscribe(reader, s_other, 500)];
            await PublishAsync(cluster, publisher, s_other, count: 900, bytes: 60_000);
            await PublishAsync(cluster, publisher, s_rows, count: 900, bytes: 60_000);
            ISubscription<ReadOnlyMemory<byte>> healthy = reader.Subscribe(s_rows);

            await PublishAsync(cluster, publisher, s_rows, count: 600, bytes: 60_000);
            await PublishAsync(cluster, publisher, s_other, count: 100, bytes: 60_000);

            long kept = 1500 - paused[0].Dropped + 1000 - paused[^1].Dropped;
            Assert.That(healthy.Dropped, Is.Zero);
            Assert.That(kept * 60_000, Is.EqualTo(Heap / 4).Within(3).Percent);
        });

    [Test]
    public Task Many_holding_readers_should_hold_publishers_no_sooner_than_one() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            await StartAsync(cluster);
            GroupOptions options = new() { SlowReceivers = SlowReceiverPolicy.HoldPublishers };
            IGroup reader = await cluster.Hosts[1].Node.JoinAsync("held", options);
            IGroup publisher = await cluster.Hosts[0].Node.JoinAsync("held", options);
            Subscribe(reader, s_rows, 200);
            await publisher.WaitForMembersAsync(2);

            TimeSpan time =
                await cluster.MeasureAsync(() => PublishAsync(cluster, publisher, s_rows, count: 400, bytes: 10_000));

            Assert.That(time, Is.LessThan(Seconds(2)));
        });

    private static async Task<(IGroup Publisher, IGroup Reader)> StartAsync(
        TestCluster cluster, Action<IHostApplicationBuilder>? addReader = null)
    {
        TestHostSetup setup = new() { HeapLimit = Heap };
        TestHost publisher = await cluster.StartAsync("publisher", configure: null, setup);
        TestHost reader = await cluster.StartAsync("reader", addReader, setup);
        await cluster.UntilWholeAsync();
        return (publisher.Node.All, reader.Node.All);
    }

    private static ISubscription<ReadOnlyMemory<byte>>[] Subscribe(
        IGroup group, Topic<ReadOnlyMemory<byte>> topic, int count) =>
        [.. Enumerable.Range(0, count).Select(_ => group.Subscribe(topic))];

    private static async Task PublishAsync(
        TestCluster cluster, IGroup group, Topic<ReadOnlyMemory<byte>> topic, int count, int bytes, int milliseconds =
            0)
    {
        for (int i = 0; i < count; i++)
        {
            await group.GossipAsync(topic, new byte[bytes]);
            await Task.Delay(TimeSpan.FromMilliseconds(milliseconds), cluster.Clock);
        }

        await cluster.DelayAsync(Seconds(1));
    }
}
