using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Values;

namespace NodeGroups.Testing.Tests;

/// <summary>A join is the same among few members and among many.</summary>
[Category("Slow")]
internal sealed class LargeJoinTests
{
    private static readonly ValueMap<int> s_limits = ValueMap.Create<int>("limits");

    [TestCase(30)]
    [TestCase(90, Category = SoakAttribute.Categories)]
    [TestCase(110)]
    [TestCase(300, Category = SoakAttribute.Categories)]
    public Task Late_nodes_should_have_all_messages_values_and_tags_within_two_seconds(int count) =>
        TestCluster.RunAsync(1, count, static async (cluster, count) =>
        {
            const int Messages = 3;
            TestHost seed = await cluster.StartAsync("seed");
            TestHost[] old = await StartWorkersAsync(cluster, seed, count - 1);
            await (await old[0].Node.All.GetValuesAsync(s_limits)).SetAsync("most", 7);
            for (int i = 0; i < Messages; i++)
            {
                await cluster.DelayAsync(Seconds(12));
                await old[^1].Node.All.GossipAsync(Listener.Blobs, new byte[64]);
            }

            TestHost[] late = await StartWorkersAsync(cluster, seed, 2);
            Listener[] listeners = Array.ConvertAll(
                late, static host => new Listener(host, host.Node.All, host.Node.All.Subscribe(Listener.Blobs)));
            Array.ForEach(listeners, listener => _ = listener.ReadAsync(cluster));
            Task<ISharedValues<int>>[] copies =
                [.. late.Select(static host => host.Node.All.GetValuesAsync(s_limits).AsTask())];
            await cluster.DelayAsync(Seconds(2));

            Assert.That(listeners.Select(static listener => listener.Received), Is.All.EqualTo(Messages));
            Assert.That(copies.Select(static copy => copy.IsCompleted), Is.All.True);
            Assert.That(
                (await Task.WhenAll(copies)).Select(static copy => copy.GetValueOrDefault("most", 0)),
                Is.All.EqualTo(7));
            Assert.That(
                cluster.Hosts.Select(static host => host.Node.All.Where("role", "worker").Members.Count),
                Is.All.EqualTo(count + 1));
        });

    [Test]
    public Task Tags_should_spread_although_the_seed_node_ends_right_after_the_join([Values] bool isKilled) =>
        TestCluster.RunAsync(1, isKilled, static async (cluster, isKilled) =>
        {
            TestHost seed = await cluster.StartAsync("seed");
            TestHost[] old = await StartWorkersAsync(cluster, seed, 40);
            await cluster.DelayAsync(Seconds(30));

            TestHost[] late = await StartWorkersAsync(cluster, seed, 10);
            await cluster.DelayAsync(Seconds(0.02));
            if (isKilled)
            {
                cluster.Kill(seed);
            }
            else
            {
                await cluster.StopAsync(seed);
            }

            await cluster.DelayAsync(Seconds(2));

            Assert.That(
                old.Concat(late).Select(static host => host.Node.All.Where("role", "worker").Members.Count),
                Is.All.EqualTo(50));
        });

    [Test]
    public Task Time_in_the_queue_of_a_seed_node_should_not_count_toward_the_limit() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            const double Limit = 0.3;
            TestHost seed = await cluster.StartAsync("seed");

            TimeSpan time = await cluster.MeasureAsync(() => StartWorkersAsync(cluster, seed, 132, Limit));

            Assert.That(time, Is.GreaterThan(Seconds(Limit)));
        });

    private static Task<TestHost[]> StartWorkersAsync(
        TestCluster cluster, TestHost seed, int count, double joinSeconds = 30) =>
        Task.WhenAll(Enumerable.Range(cluster.Hosts.Count, count).Select(number => cluster.StartAsync(
            $"w{number}",
            host => host.Services.AddNodeGroups(options =>
            {
                options.Tags["role"] = "worker";
                options.Seeds.Add(seed.Address);
                options.JoinTimeout = Seconds(joinSeconds);
            }),
            new TestHostSetup { KeepsSeeds = true })));
}
