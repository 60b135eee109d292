using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Testing;
using static NodeGroups.AspNetCore.Tests.CacheSteps;

namespace NodeGroups.AspNetCore.Tests;

[Parallelizable(ParallelScope.Children)]
internal sealed class OutputCacheTests
{
    private const string Tag = "prices";

    [Test]
    public Task Eviction_should_have_reached_all_instances_when_it_returns([Values(1, 100_000)] int tagLength) =>
        TestCluster.RunAsync(1, tagLength, static async (cluster, tagLength) =>
        {
            cluster.Latency = Seconds(0.02);
            TestHost[] hosts = await StartManyAsync(cluster, 3);
            await cluster.StartAsync("worker");
            string tag = new('\ud800', tagLength);
            await Task.WhenAll(hosts.Select(host => SetAsync(host, "old", tag)).Concat(hosts.Select(static host => SetAsync(host, "other", Tag))));

            await StoreOf(hosts[0]).EvictByTagAsync(tag, new CancellationToken(canceled: true));

            Assert.That(await FindAsync(hosts, "old"), Is.All.False);
            Assert.That(await FindAsync(hosts, "other"), Is.All.True);
        });

    [Test]
    public Task Instance_that_is_away_should_delay_an_eviction_by_half_a_second_and_evict_later([Values(2, 200)] int seconds) =>
        TestCluster.RunAsync(1, seconds, static async (cluster, seconds) =>
        {
            TestHost[] hosts = await StartManyAsync(cluster, 3);
            await SetAsync(hosts[2], Key, Tag);
            cluster.Cut([hosts[2]], hosts[..2]);

            TimeSpan start = cluster.Elapsed;
            await StoreOf(hosts[0]).EvictByTagAsync(Tag, default);
            TimeSpan time = cluster.Elapsed - start;
            await cluster.DelayAsync(Seconds(seconds));
            cluster.Heal();
            await cluster.DelayAsync(Seconds(40));

            Assert.That(time, Is.LessThan(Seconds(0.51)));
            Assert.That(await FindAsync(hosts, Key), Is.All.False);
        });

    [Test]
    public Task Clusters_that_merge_should_drop_the_pages_that_the_other_has_evicted() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await StartManyAsync(cluster, 2);
        cluster.Cut([hosts[0]], [hosts[1]]);
        cluster.Kill(hosts[0]);
        await cluster.RestartAsync(hosts[0]);
        await cluster.DelayAsync(Seconds(120));
        await SetAsync(hosts[0], "first", Tag);
        await SetAsync(hosts[1], "second", "stock");
        await StoreOf(hosts[1]).EvictByTagAsync(Tag, default);
        await StoreOf(hosts[0]).EvictByTagAsync("stock", default);
        await cluster.DelayAsync(Seconds(120));

        cluster.Heal();
        await cluster.DelayAsync(Seconds(60));

        Assert.That((bool[])[.. await FindAsync(hosts, "first"), .. await FindAsync(hosts, "second")], Is.All.False);
    });

    [Test]
    public Task Deployment_should_evict_nothing() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = await StartManyAsync(cluster, 3);
        await SetAsync(hosts[0], Key, Tag);

        foreach (TestHost host in hosts[1..])
        {
            await cluster.StopAsync(host);
            await cluster.RestartAsync(host);
        }

        await cluster.DelayAsync(Seconds(90));
        Assert.That(await FindAsync(hosts[..1], Key), Is.All.True);
    });

    [Test]
    public async Task Crawler_should_fill_no_more_than_the_size_limit([Values] bool isOursFirst)
    {
        int rendered = 0;
        await using WebNode web = await WebNode.StartAsync(
            new InMemoryNetwork(),
            application =>
            {
                application.UseOutputCache();
                application.MapGet("/", () => $"{Interlocked.Increment(ref rendered)}".PadRight(10_000)).CacheOutput();
            },
            services => (isOursFirst ? services.AddNodeGroupsOutputCache() : services)
                .AddOutputCache(static options => options.SizeLimit = 100_000).AddNodeGroupsOutputCache());

        for (int request = 0; request < 100; request++)
        {
            await web.Client.GetStringAsync(new Uri($"/?page={request % 50}", UriKind.Relative));
        }

        Assert.That(rendered, Is.GreaterThanOrEqualTo(90), "Fewer than ten pages fit.");
    }

    [Test]
    public void Other_store_should_be_refused_at_the_call()
    {
        IServiceCollection services = new ServiceCollection().AddSingleton<IOutputCacheStore>(static _ => throw new NotSupportedException());

        Assert.That(services.AddNodeGroupsOutputCache, Throws.InvalidOperationException.With.Message.Contains("another IOutputCacheStore"));
    }

    private static Task<TestHost[]> StartManyAsync(TestCluster cluster, int count) =>
        StartWithAsync(cluster, count, static services => services.AddNodeGroupsOutputCache());

    private static IOutputCacheStore StoreOf(TestHost host) => host.Get<IOutputCacheStore>();

    private static Task SetAsync(TestHost host, string key, string tag) =>
        StoreOf(host).SetAsync(key, [1], [tag], TimeSpan.FromHours(1), default).AsTask();

    private static Task<bool[]> FindAsync(TestHost[] hosts, string key) =>
        Task.WhenAll(hosts.Select(async host => await StoreOf(host).GetAsync(key, default) is not null));
}
