using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Values;

namespace NodeGroups.Testing.Tests;

/// <summary>Data folders that were away while their group forgot removals.</summary>
[Category("Slow")]
internal sealed class OutdatedFolderTests
{
    private const int MoreThanRemembered = 16_400;

    private static readonly ValueMap<int> s_map = ValueMap.Create<int>("numbers");

    [Test]
    public Task Folders_should_keep_values_that_the_members_never_had() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            (TestHost a, TestHost b) = await StartAsync(cluster);
            await cluster.StopAsync(a);
            await (await OpenAsync(b)).SetAsync("late", 1);
            await cluster.StopAsync(b);
            await ChurnAsync(cluster, await cluster.StartAsync("plain"));

            await cluster.RestartAsync(a);
            await cluster.DelayAsync(Seconds(15));
            await cluster.RestartAsync(b);

            await ExpectAsync(cluster, "kept late tea");
        });

    [Test]
    public Task Folder_should_lose_only_what_an_earlier_one_had([Values] bool startTogether) =>
        TestCluster.RunAsync(1, startTogether, static async (cluster, startTogether) =>
        {
            (TestHost a, TestHost b) = await StartAsync(cluster);
            await cluster.StopAsync(a);
            await (await OpenAsync(b)).SetAsync("late", 1);
            await cluster.StopAsync(b);
            await cluster.RestartAsync(a);
            await (await OpenAsync(a)).RemoveAsync("tea");
            await ChurnAsync(cluster, a);
            if (startTogether)
            {
                await cluster.StopAsync(a);
            }

            await Task.WhenAll(cluster.Hosts.Where(static host => !host.IsRunning).Select(cluster.RestartAsync));

            await ExpectAsync(cluster, "kept late");
        });

    [Test]
    public Task Write_of_a_fast_clock_should_not_make_a_folder_look_current() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            (TestHost a, TestHost b) = await StartAsync(cluster);
            b.ClockOffset = TimeSpan.FromDays(1);
            await (await OpenAsync(b)).SetAsync("kept", 2);
            await cluster.StopAsync(b);
            await (await OpenAsync(a)).RemoveAsync("tea");
            await ChurnAsync(cluster, a);

            await cluster.RestartAsync(b);

            await ExpectAsync(cluster, "kept");
            Assert.That(cluster.FindEvents(EventIds.MissedRemovals), Is.Empty);
        });

    [Test]
    public Task Mark_of_a_slow_clock_should_not_be_dropped_first() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            (TestHost a, TestHost b) = await StartAsync(cluster);
            await cluster.StopAsync(b);
            await ChurnAsync(cluster, a);
            await cluster.RestartAsync(b);
            await ExpectAsync(cluster, "kept tea");
            await cluster.StopAsync(b);
            a.ClockOffset = TimeSpan.FromHours(-1);
            await (await OpenAsync(a)).RemoveAsync("tea");
            a.ClockOffset = TimeSpan.Zero;
            await ChurnAsync(cluster, a, 200);

            await cluster.RestartAsync(b);

            await ExpectAsync(cluster, "kept");
            Assert.That(cluster.FindEvents(EventIds.MissedRemovals), Is.Empty);
        });

    [Test]
    public Task Folder_that_starts_before_the_current_one_should_keep_its_values_and_warn() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            (TestHost a, TestHost b) = await StartAsync(cluster);
            await cluster.StopAsync(b);
            await (await OpenAsync(a)).RemoveAsync("tea");
            await ChurnAsync(cluster, a);
            await cluster.StopAsync(a);

            await Task.WhenAll(cluster.RestartAsync(b), cluster.StartAsync("plain"));
            await cluster.DelayAsync(Seconds(2));
            await cluster.RestartAsync(a);

            await ExpectAsync(cluster, "kept tea");
            Assert.That(cluster.FindEvents(EventIds.MissedRemovals), Is.Not.Empty);
        });

    [Test]
    public Task Folder_should_be_judged_after_it_has_run_alone_without_writes() =>
        TestCluster.RunAsync(1, static async cluster =>
        {
            (TestHost a, TestHost b) = await StartAsync(cluster);
            await cluster.StopAsync(a);
            await cluster.RestartAsync(b);
            await ExpectAsync(cluster, "kept tea");
            await cluster.StopAsync(b);
            await cluster.RestartAsync(a);
            await (await OpenAsync(a)).RemoveAsync("tea");
            await ChurnAsync(cluster, a);

            await cluster.RestartAsync(b);

            await ExpectAsync(cluster, "kept");
        });

    private static async Task<(TestHost, TestHost)> StartAsync(TestCluster cluster)
    {
        foreach (string name in (string[])["a", "b"])
        {
            await cluster.StartAsync(
                name, static host => host.Services.AddNodeGroups(options => options.DataFolder = "/var/lib/shop"));
        }

        ISharedValues<int> values = await OpenAsync(cluster.Hosts[0]);
        await values.SetAsync("kept", 1);
        await values.SetAsync("tea", 1);
        await cluster.DelayAsync(Seconds(1));
        return (cluster.Hosts[0], cluster.Hosts[1]);
    }

    private static ValueTask<ISharedValues<int>> OpenAsync(TestHost host) => host.Node.All.GetValuesAsync(s_map);

    private static async Task ChurnAsync(TestCluster cluster, TestHost host, int count = MoreThanRemembered)
    {
        await cluster.DelayAsync(Seconds(1));
        ISharedValues<int> values = await OpenAsync(host);
        foreach (int[] batch in Enumerable.Range(0, count).Chunk(100))
        {
            await Task.WhenAll(batch.Select(i => values.RemoveAsync($"{count}-{i}").AsTask()));
        }
    }

    private static async Task ExpectAsync(TestCluster cluster, string keys)
    {
        await cluster.DelayAsync(Seconds(40));
        foreach (TestHost host in cluster.Hosts.Where(static host => host.IsRunning))
        {
            Assert.That(string.Join(' ', (await OpenAsync(host)).Entries.Keys), Is.EqualTo(keys), host.Name);
        }
    }
}
