using Microsoft.Extensions.Hosting;

namespace NodeGroups.Testing.Tests;

/// <summary>Instances that all have the same settings, with a seeds folder or with <c>IsSeed</c>.</summary>
internal sealed class SameSettingsTests
{
    [Test]
    public Task Node_should_start_at_once_if_no_listed_node_runs([Values(0, 1, 10)] int killed) =>
        TestCluster.RunAsync(1, killed, static async (cluster, killed) =>
        {
            Array.ForEach(await StartAsync(cluster, killed, UseFolder), cluster.Kill);

            TimeSpan time = await cluster.MeasureAsync(() => StartAsync(cluster, 1, UseFolder));

            Assert.That(time, Is.LessThan(Seconds(0.05)));
            Assert.That(cluster.Transcript.FindWarningsAndErrors(), Is.Empty);
        });

    [Test]
    [Sweep]
    public Task Nodes_that_start_together_should_be_one_cluster_beside_the_files_of_dead_ones([Values] bool areSilent) =>
        TestCluster.RunManyAsync([1, 2, 3], areSilent, static async (cluster, areSilent) =>
        {
            for (int round = 0; round < 4; round++)
            {
                TestHost[] hosts = await StartAsync(cluster, 10, UseFolder);
                await cluster.UntilAsync(() => hosts.All(static host => host.Node.All.View.Members.Count == 10), Seconds(2));
                Array.ForEach(hosts, areSilent ? cluster.Crash : cluster.Kill);
            }
        });

    [Test]
    [Sweep]
    public Task New_node_should_find_the_only_running_one_among_many_silent_addresses() =>
        TestCluster.RunManyAsync([1, 2, 3], static async cluster =>
        {
            TestHost[] old = await StartAsync(cluster, 40, UseFolder);
            Array.ForEach(old[1..], cluster.Crash);

            TestHost next = (await StartAsync(cluster, 1, UseFolder))[0];

            Assert.That(next.Node.All.View.Contains(old[0].Node.Id));
        });

    [Test]
    public Task File_of_a_running_node_should_stay_fresh_whatever_its_clock_shows() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            TestHost old = (await StartAsync(cluster, 1, UseFolder))[0];
            old.ClockOffset = TimeSpan.FromHours(-5);
            await cluster.DelayAsync(TimeSpan.FromMinutes(20));

            Assert.That((await StartAsync(cluster, 1, UseFolder))[0].Node.All.View.Members, Has.Count.EqualTo(2));
        });

    [Test]
    public Task Seed_nodes_that_no_address_leads_to_should_start_alone_and_merge_later() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            NodeAddress later = NodeAddress.Parse("10.9.0.1:7400");
            TestHost[] hosts = await StartAsync(cluster, 3, BeSeed);
            Assert.That(hosts.Select(static host => host.Node.All.View.Members.Count), Is.All.EqualTo(1));

            await cluster.StartAsync("later", BeSeed, new TestHostSetup { KeepsSeeds = true, Address = later });

            await cluster.UntilAsync(() => hosts.All(static host => host.Node.All.View.Members.Count == 4), Seconds(12));

            void BeSeed(IHostApplicationBuilder host) => host.Services.AddNodeGroups(options =>
            {
                options.IsSeed = true;
                options.Seeds.Add(later);
            });
        });

    private static void UseFolder(IHostApplicationBuilder host) =>
        host.Services.AddNodeGroups(static options => options.SeedsFolder = "seeds");

    private static Task<TestHost[]> StartAsync(TestCluster cluster, int count, Action<IHostApplicationBuilder> configure) =>
        Task.WhenAll(Enumerable.Range(cluster.Hosts.Count, count)
            .Select(number => cluster.StartAsync($"web{number}", configure, new TestHostSetup { KeepsSeeds = true })));
}
