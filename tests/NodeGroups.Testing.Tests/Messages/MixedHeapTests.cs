using static NodeGroups.Testing.Tests.ClusterSteps;

namespace NodeGroups.Testing.Tests;

/// <summary>A publisher with a large heap streams to ten groups, in which one reader has a small heap.</summary>
internal sealed class MixedHeapTests
{
    private const int Groups = 10;
    private const int MessageBytes = 20_000;

    private static readonly Topic<ReadOnlyMemory<byte>> s_rows = Topic.CreateBytes("rows");

    [Test]
    public Task Reader_that_pauses_should_lose_nothing() => TestCluster.RunAsync(1, static async cluster =>
    {
        Import import = await Import.StartAsync(cluster, members: 3, readerHeap: 48 << 20);

        await import.PublishAsync(count: 3300, perMillisecond: 5);
        cluster.Pause(import.Reader, Seconds(0.6));
        await import.PublishAsync(count: 6700, perMillisecond: 5);

        await import.AssertCompleteAsync();
    });

    [Test]
    public Task Reader_that_pauses_behind_a_forwarder_should_lose_nothing() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Import import = await Import.StartAsync(cluster, members: 12, readerHeap: 192 << 20);

            await import.PublishAsync(count: 2700, perMillisecond: 10);
            cluster.Pause(import.Reader, Seconds(0.6));
            await import.PublishAsync(count: 5300, perMillisecond: 10);

            await import.AssertCompleteAsync();
        });

    [Test]
    public Task Reader_that_is_slower_than_the_stream_should_lose_nothing() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Import import = await Import.StartAsync(cluster, members: 3, readerHeap: 192 << 20, hasZones: true);
            cluster.LinkBetween("near", "far").Limit = 110_000_000;

            await import.PublishAsync(count: 25_000, perMillisecond: 10);

            await import.AssertCompleteAsync();
        });

    [Test]
    public Task Pause_that_the_heap_can_absorb_should_not_delay_the_publisher() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Import import = await Import.StartAsync(cluster, members: 3, readerHeap: 192 << 20);
            await import.PublishAsync(count: 2000, perMillisecond: 2);

            cluster.Pause(import.Reader, Seconds(0.6));
            TimeSpan time = await cluster.MeasureAsync(() => import.PublishAsync(count: 2000, perMillisecond: 2));

            await import.AssertCompleteAsync();
            Assert.That(time, Is.LessThan(Seconds(1.1)));
        });

    [Test]
    public Task Reader_that_pauses_repeatedly_should_catch_up_between_the_pauses() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Import import = await Import.StartAsync(cluster, members: 3, readerHeap: 192 << 20);
            await import.PublishAsync(count: 3000, perMillisecond: 3);

            for (int pause = 0; pause < 4; pause++)
            {
                cluster.Pause(import.Reader, Seconds(0.6));
                TimeSpan time = await cluster.MeasureAsync(() => import.PublishAsync(count: 4800, perMillisecond: 3));

                Assert.That(time, Is.LessThan(Seconds(1.8)));
                Assert.That(import.Outstanding, Is.LessThan(100));
            }

            await import.AssertCompleteAsync();
        });

    [Test]
    public Task Healthy_reader_with_a_tiny_heap_should_not_delay_a_stream_of_200_MB_per_second() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Import import = await Import.StartAsync(cluster, members: 3, readerHeap: 48 << 20);

            TimeSpan time = await cluster.MeasureAsync(() => import.PublishAsync(count: 5000, perMillisecond: 10));

            await import.AssertCompleteAsync();
            Assert.That(time, Is.LessThan(Seconds(0.55)));
        });

    [Test]
    public Task Stream_that_nearly_fills_a_link_should_catch_up_after_an_outage_of_the_reader() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            Import import = await Import.StartAsync(
                cluster, members: 5, readerHeap: 192 << 20, hasZones: true, othersHeap: 192 << 20);
            cluster.LinkBetween("near", "far").Limit = 12_000_000;

            Task<TimeSpan> delay = import.PublishOnScheduleAsync(perSecond: 500, Seconds(60));
            await cluster.DelayAsync(Seconds(1.5));
            cluster.Cut([import.Reader], cluster.Hosts.SkipLast(1));
            await cluster.DelayAsync(Seconds(5));
            cluster.Heal();

            Assert.That(await delay, Is.LessThan(Seconds(1)));
            await import.AssertCompleteAsync();
        });

    private sealed class Import(TestCluster cluster, IGroup[] groups)
    {
        private int _published;
        private int _received;

        public TestHost Reader => cluster.Hosts[^1];

        public int Outstanding => _published - _received;

        /// <summary>Starts the members. The first one publishes, and the last one reads.</summary>
        public static async Task<Import> StartAsync(
            TestCluster cluster, int members, long readerHeap, bool hasZones = false, long othersHeap = long.MaxValue)
        {
            List<IGroup[]> joined = [];
            for (int i = 0; i < members; i++)
            {
                TestHostSetup setup = i == members - 1
                    ? new() { HeapLimit = readerHeap, Zone = hasZones ? "far" : null }
                    : new() { HeapLimit = i == 0 ? long.MaxValue : othersHeap, Zone = hasZones ? "near" : null };
                INode node = (await cluster.StartAsync($"host{i}", configure: null, setup)).Node;
                IEnumerable<string> names = Enumerable.Range(0, Groups).Select(static number => $"g{number}");
                joined.Add(await Task.WhenAll(names.Select(async name => await node.JoinAsync(name))));
            }

            await cluster.DelayAsync(Seconds(5));
            Import import = new(cluster, joined[0]);
            foreach (IGroup group in joined[^1])
            {
                _ = import.ReadAsync(group.Subscribe(s_rows));
            }

            return import;
        }

        public async Task PublishAsync(int count, int perMillisecond)
        {
            for (int i = 1; i <= count; i++)
            {
                await groups[_published++ % Groups].GossipAsync(s_rows, new byte[MessageBytes]);
                if (i % perMillisecond == 0)
                {
                    await Task.Delay(TimeSpan.FromMilliseconds(1), cluster.Clock);
                }
            }
        }

        /// <summary>Publishes at a fixed rate, and makes up for each wait.</summary>
        /// <returns>How late the last message was published.</returns>
        public async Task<TimeSpan> PublishOnScheduleAsync(int perSecond, TimeSpan duration)
        {
            TimeSpan end = cluster.Elapsed + duration;
            for (TimeSpan due = cluster.Elapsed; due < end; due += Seconds(1) / perSecond)
            {
                if (due > cluster.Elapsed)
                {
                    await Task.Delay(due - cluster.Elapsed, cluster.Clock);
                }

                await groups[_published++ % Groups].GossipAsync(s_rows, new byte[MessageBytes]);
            }

            return cluster.Elapsed - end;
        }

        public async Task AssertCompleteAsync()
        {
            await cluster.DelayAsync(Seconds(20));
            Assert.That(_received, Is.EqualTo(_published));
        }

        private async Task ReadAsync(ISubscription<ReadOnlyMemory<byte>> subscription)
        {
            await foreach (Rumor<ReadOnlyMemory<byte>> _ in subscription)
            {
                _received++;
            }
        }
    }
}
