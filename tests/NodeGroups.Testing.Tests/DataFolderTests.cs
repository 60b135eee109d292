using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Values;

namespace NodeGroups.Testing.Tests;

/// <summary>Values on the disks of hosts.</summary>
public sealed class DataFolderTests
{
    private const string Folder = "/var/lib/nodegroups-test-shop";

    private static readonly ValueMap<int> s_map = ValueMap.Create<int>("numbers");

    [Test]
    public async Task Stored_writes_should_survive_a_crash_of_all_although_only_some_have_a_folder()
    {
        IReadOnlyList<TestRun> runs = await TestCluster.RunManyAsync(Enumerable.Range(1, 6), static async cluster =>
        {
            TestHost[] hosts =
            [
                await cluster.StartAsync("a", WithFolder), await cluster.StartAsync("b", WithFolder),
                await cluster.StartAsync("plain"),
            ];
            await cluster.DelayAsync(Seconds(2));
            ISharedValues<int> values = await hosts[2].Node.All.GetValuesAsync(s_map);
            await values.SetAsync("removed", 1);
            Assert.That((await values.RemoveAsync("removed")).IsStored);
            int confirmed = 0;
            _ = WriteAsync();
            await cluster.DelayAsync(Seconds(0.05 + (cluster.Random.NextDouble() / 20)));
            Array.ForEach(hosts, cluster.Seed % 2 == 0 ? cluster.Crash : cluster.Kill);

            await Task.WhenAll(hosts.Select(cluster.RestartAsync));
            await cluster.DelayAsync(Seconds(30));
            Assert.That(confirmed, Is.Positive);
            foreach (TestHost host in hosts)
            {
                IEnumerable<string> keys = (await host.Node.All.GetValuesAsync(s_map)).Entries.Keys;
                Assert.That(keys, Is.SupersetOf(Enumerable.Range(1, confirmed).Select(key => $"{key}")));
                Assert.That(keys, Does.Not.Contain("removed"));
            }

            async Task WriteAsync()
            {
                while ((await values.SetAsync($"{confirmed + 1}", 1)).IsStored)
                {
                    confirmed++;
                }
            }
        });

        Assert.That(runs.SelectMany(run => run.Transcript), Has.Some.Contains("an unfinished line"));
        Assert.That(Folder, Does.Not.Exist);
    }

    [Test]
    public Task Folder_should_keep_a_group_that_was_left_until_it_is_outdated() => TestCluster.RunAsync(
        seed: 1,
        static async cluster =>
        {
            TestHost old = await cluster.StartAsync("old", WithFolder);
            IGroup orders = await old.Node.JoinAsync("orders");
            Assert.That((await (await orders.GetValuesAsync(s_map)).SetAsync("tea", 3)).IsStored);
            await orders.DisposeAsync();
            Assert.That((await JoinAsync(old)).Entries.Keys, Is.EqualTo((string[])["tea"]));
            await cluster.RestartAsync(old);
            Assert.That((await JoinAsync(old)).Entries.Keys, Is.EqualTo((string[])["tea"]));

            TestHost other = await cluster.StartAsync("other");
            ISharedValues<int> values = await JoinAsync(other);
            await cluster.StopAsync(old);
            await values.RemoveAsync("tea");
            await cluster.DelayAsync(Seconds(1));
            for (int i = 0; i < 16_384; i++)
            {
                await values.RemoveAsync($"{i}");
            }

            await values.SetAsync("coffee", 4);
            await cluster.RestartAsync(old);
            Assert.That((await JoinAsync(old)).Entries.Keys, Is.EqualTo((string[])["coffee"]));
            await cluster.DelayAsync(Seconds(1));
            Assert.That(values.Entries.Keys, Is.EqualTo((string[])["coffee"]));
            Assert.That(cluster.Transcript, Has.Some.Contains("Copied the files"));

            cluster.Kill(other);
            cluster.Kill(old);
            await cluster.RestartAsync(old);
            Assert.That((await JoinAsync(old)).Entries.Keys, Is.EqualTo((string[])["coffee"]));

            static async Task<ISharedValues<int>> JoinAsync(TestHost host) =>
                await (await host.Node.JoinAsync("orders")).GetValuesAsync(s_map);
        });

    private static void WithFolder(IHostApplicationBuilder host) =>
        host.Services.AddNodeGroups(options => options.DataFolder = Folder);
}
