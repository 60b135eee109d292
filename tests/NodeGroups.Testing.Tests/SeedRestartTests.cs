using System.Text.Json;
using Microsoft.Extensions.Configuration;
using NodeGroups.Values;

namespace NodeGroups.Testing.Tests;

/// <summary>A seed node that returns, and knows no running member, does not take itself for the cluster.</summary>
public sealed class SeedRestartTests
{
    [TestCase(1, 1, 15, false)]
    [TestCase(1, 1, 1000, false)]
    [TestCase(1, 3, 1000, true)]
    [TestCase(1, 3, 40, true)]
    [TestCase(3, 1, 15, false)]
    [TestCase(3, 2, 1000, false)]
    [Sweep(HasDistinctCases = true)]
    [Seeds]
    public Task Seed_node_should_have_the_settings_when_it_is_ready(int seeds, int others, int away, bool crashes) =>
        Seeded.RunAsync([1, 2, 3], (seeds, others, away, crashes), static async (cluster, input) =>
        {
            TestHost seed = await StartAsync(cluster, 1, input.seeds);
            await Task.WhenAll(Enumerable.Range(10, input.others).Select(i => StartAsync(cluster, i, input.seeds)));
            await ShareAsync(seed);
            if (input.crashes)
            {
                cluster.Crash(seed);
            }
            else
            {
                await cluster.StopAsync(seed);
            }

            await cluster.DelayAsync(Seconds(input.away + (10 * cluster.Random.NextDouble())));
            TimeSpan start = await cluster.MeasureAsync(() => cluster.RestartAsync(seed));

            Assert.That(Read(seed), Is.EqualTo("100"));
            Assert.That(start, Is.LessThan(Seconds(1.5)));
        });

    [Test]
    [Sweep]
    public Task Nodes_that_start_together_should_not_form_a_cluster_of_their_own([Values(1, 2)] int seeds) =>
        TestCluster.RunManyAsync([1, 2, 3, 4], seeds, static async (cluster, seeds) =>
        {
            TestHost seed = await StartAsync(cluster, 1, seeds);
            await ShareAsync(await StartAsync(cluster, 10, seeds));
            await cluster.StopAsync(seed);
            await cluster.DelayAsync(Seconds(400 + cluster.Random.NextDouble()));

            Task restart = cluster.RestartAsync(seed);
            Assert.That(Read(await StartAsync(cluster, 2, seeds)), Is.EqualTo("100"));
            await restart;
            Assert.That(Read(seed), Is.EqualTo("100"));
        });

    [Test]
    public Task Last_copy_should_go_to_a_seed_node_that_has_not_waited() =>
        TestCluster.RunManyAsync([1, 2, 3], static async cluster =>
        {
            TestHost seed = await StartAsync(cluster, 1, seeds: 0);
            TestHost other = await StartAsync(cluster, 2, seeds: 1);
            await ShareAsync(other);
            await cluster.StopAsync(seed);
            await cluster.DelayAsync(Seconds(15));

            Assert.That(await cluster.MeasureAsync(() => cluster.RestartAsync(seed)), Is.LessThan(Seconds(0.1)));
            await cluster.StopAsync(other);

            await cluster.UntilAsync(() => Read(seed) == "100", within: Seconds(1));
        });

    [Test]
    public Task First_node_should_wait_only_with_its_own_seed_addresses([Values] bool keepsSeeds) =>
        TestCluster.RunAsync(seed: 1, keepsSeeds, static async (cluster, keepsSeeds) =>
        {
            await (keepsSeeds ? StartAsync(cluster, 1, seeds: 1) : cluster.StartAsync("w1"));

            Assert.That(cluster.Elapsed.TotalSeconds, Is.EqualTo(keepsSeeds ? 1.5 : 0).Within(0.05));
        });

    private static NodeAddress Address(int number) => NodeAddress.Loopback(7400 + number);

    /// <summary>Starts a host whose seed nodes are those with the first numbers.</summary>
    private static Task<TestHost> StartAsync(TestCluster cluster, int number, int seeds) => cluster.StartAsync(
        $"w{number}",
        host => host.AddSharedConfiguration("Limits").Services.AddNodeGroups(
            options => Enumerable.Range(1, seeds).Select(Address).ToList().ForEach(options.Seeds.Add)),
        new TestHostSetup { Address = Address(number), KeepsSeeds = true });

    private static async Task ShareAsync(TestHost host)
    {
        ISharedValues<JsonElement> settings = await host.Node.All.GetValuesAsync(SharedConfiguration.Map);
        await settings.SetAsync("Limits:Max", JsonElement.Parse("100"));
    }

    private static string? Read(TestHost host) => host.Get<IConfiguration>()["Limits:Max"];
}
