using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Testing.Tests;

/// <summary>Large messages to a group of which a single member is behind a thin link. The others would take far more than
/// that member can fetch or the publisher can keep.</summary>
internal sealed class LoneFarMemberTests
{
    private const int Link = 500_000;

    /// <summary>Lets a burst reach the limit of memory within a few messages.</summary>
    private const int SmallMemory = 8_000_000;

    [TestCase(1, 200, 100_000, 256_000_000)]
    [TestCase(1, 15, 1_000_000, SmallMemory)]
    [TestCase(3, 150, 70_000, SmallMemory)]
    [Sweep(HasDistinctCases = true)]
    public Task Far_member_should_lose_nothing_and_set_an_even_pace(int publishers, int count, int bytes, int memory) =>
        TestCluster.RunAsync(1, (publishers, count, bytes, memory), static async (cluster, given) =>
        {
            Listener[] all = await StartAsync(cluster, given.memory);
            List<TimeSpan> waits = [];

            await Task.WhenAll(all.Take(given.publishers).Select(async publisher =>
            {
                for (int i = 0; i < given.count; i++)
                {
                    waits.Add(await cluster.MeasureAsync(() => publisher.PublishAsync(count: 1, given.bytes)));
                }
            }));

            TimeSpan rest = await AwaitAllAsync(cluster, all, given.publishers * given.count);
            Assert.That(waits.Max(), Is.LessThan(Seconds(5)));
            Assert.That(rest, Is.LessThan(Seconds(24)), "it lags by 32 messages of each publisher, and by the 24 of its grace");
        });

    [Test]
    [Sweep]
    public Task Small_messages_should_not_overflow_behind_a_large_one() => TestCluster.RunAsync(1, static async cluster =>
    {
        Listener[] all = await StartAsync(cluster, memory: 256_000_000);

        // It takes longer than a publisher waits for a member that confirms nothing new.
        await all[0].PublishAsync(count: 1, bytes: 40 * Link);
        await all[0].PublishAsync(count: 25_000, bytes: 10);

        await AwaitAllAsync(cluster, all, 25_001);
    });

    [Test]
    public Task Short_burst_should_reach_the_others_at_their_own_pace() => TestCluster.RunAsync(1, static async cluster =>
    {
        Listener[] all = await StartAsync(cluster, memory: 256_000_000);

        await all[0].PublishAsync(count: 25, bytes: 100_000);
        await cluster.UntilAsync(() => all[..^1].All(static one => one.Received == 25), Seconds(1));

        Assert.That(all[^1].Received, Is.LessThan(10));
    });

    private static async Task<Listener[]> StartAsync(TestCluster cluster, int memory)
    {
        List<Listener> all = [];
        foreach (string zone in new[] { "near", "near", "near", "far" })
        {
            TestHost host = await cluster.StartAsync(
                $"w{all.Count + 1}",
                builder => builder.Services.AddNodeGroups(options =>
                {
                    options.Zone = zone;
                    options.Gossip = options.Gossip with
                    {
                        PayloadBytesLimit = memory / 4,
                        Large = options.Gossip.Large with { BytesLimit = memory },
                    };
                }),
                new TestHostSetup { Zone = zone });
            all.Add(new Listener(host, host.Node.All, host.Node.All.Subscribe(Listener.Blobs)));
            _ = all[^1].ReadAsync(cluster);
        }

        TestZoneLink link = cluster.LinkBetween("near", "far");
        link.Limit = Link;
        link.Delay = Seconds(0.02);
        await cluster.DelayAsync(Seconds(5));
        return [.. all];
    }

    /// <summary>Demands that all members get everything, and returns how long that has taken.</summary>
    private static async Task<TimeSpan> AwaitAllAsync(TestCluster cluster, Listener[] all, int count)
    {
        TimeSpan rest = await cluster.MeasureAsync(
            () => cluster.UntilAsync(() => all.All(one => one.Received + one.Subscription.Lost >= count), Seconds(200)));

        Assert.That(all.Select(static one => one.Received), Is.All.EqualTo(count));
        return rest;
    }
}
