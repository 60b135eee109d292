using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Testing;
using SeededApp;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>What applications do around their host's start, in a test cluster.</summary>
[Parallelizable(ParallelScope.Children)]
internal sealed class ProgramTests
{
    [Test]
    public Task Unsplit_program_should_seed_run_and_restart_in_virtual_time() => TestCluster.RunManyAsync([1, 2], RunThreeAsync);

    [Test]
    [Category("Slow")]
    public async Task Unsplit_program_should_run_in_real_time()
    {
        await using TestCluster cluster = TestCluster.Start();
        await RunThreeAsync(cluster);
    }

    [Test]
    public Task Program_that_does_not_come_to_its_Run_should_fail_its_start_and_leave_the_cluster() => TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost web = await cluster.StartAsync<NewsHub>("web");

        await Assert.ThatAsync(
            () => cluster.StartAsync<NewsHub>("job", arguments: ["--End=return"]),
            Throws.InvalidOperationException.With.Message.Contains("SeededApp ended without starting a host"));
        await Assert.ThatAsync(() => cluster.StartAsync<NewsHub>("broken", arguments: ["--End=throw"]), Throws.TypeOf<InvalidDataException>());
        await Assert.ThatAsync(() => cluster.StartAsync<INode>("library"), Throws.ArgumentException.With.Message.Contains("has no Main"));

        Assert.That(await GetPageAsync(web), Is.EqualTo("SeededApp +++"));
        Assert.That(cluster.FindEvents([.. EventIds.Deaths, .. EventIds.Suspicions]), Is.Empty);
    });

    /// <summary>HybridCache cancels that read after four real seconds, and then ignores all older entries.</summary>
    [Test]
    public Task Read_of_a_HybridCache_tag_should_outlast_its_token_during_a_slow_start() => TestCluster.RunAsync(1, static async cluster =>
    {
        (_, _, TestHost frozen) = await CacheSteps.StartThreeAsync(cluster);
        cluster.Pause(frozen, TimeSpan.FromMinutes(1));
        Task starting = CacheSteps.StartAsync(cluster);
        IDistributedCache cache = CacheSteps.Cache(cluster.Hosts[^1]);
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(4), cluster.Clock);

        Task tag = cache.GetAsync("__MSFT_HCT__*", limit.Token);
        Task entry = cache.GetAsync("entry", limit.Token);
        await starting;

        await tag;
        Assert.That(entry.IsCanceled, Is.True);
    });

    private static async Task RunThreeAsync(TestCluster cluster)
    {
        for (int i = 1; i <= 3; i++)
        {
            await cluster.StartAsync<NewsHub>($"web{i}", static services => services.AddSingleton("a fake"));
        }

        cluster.Kill(cluster.Hosts[0]);
        await cluster.RestartAsync(cluster.Hosts[0]);

        Assert.That(await Task.WhenAll(cluster.Hosts.Select(GetPageAsync)), Is.All.EqualTo("SeededApp ++++"));
        Assert.That(cluster.Hosts[0].Get<string>(), Is.EqualTo("a fake"));
    }

    private static async Task<string> GetPageAsync(TestHost host)
    {
        using HttpClient client = ((TestServer)host.Get<IServer>()).CreateClient();
        client.Timeout = Timeout.InfiniteTimeSpan;
        return await client.GetStringAsync(new Uri("/", UriKind.Relative));
    }
}
