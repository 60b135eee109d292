using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Values;

namespace NodeGroups.Testing.Tests;

/// <summary>Instances with a seeds folder and no data folder keep their values through a restart of all.</summary>
internal sealed class RestartTests
{
    private static readonly TestHostSetup s_setup = new() { KeepsSeeds = true };

    private static ValueMap<int> Map => ValueMap.Create<int>("flags");

    /// <remarks>The applications share the group <c>all</c>, and each has a group of its own.</remarks>
    [Test]
    [Seeds]
    public Task Any_order_of_starts_stops_and_kills_should_keep_each_stored_write() =>
        TestCluster.RunManyAsync(SeedsAttribute.Of(Enumerable.Range(1, 30)), RestartAtRandomAsync);

    [Test]
    [Category("Soak")]
    public Task Further_orders_should_keep_each_stored_write() =>
        TestCluster.RunManyAsync(Enumerable.Range(31, 1000), RestartAtRandomAsync);

    [Test]
    public Task Instance_that_starts_while_the_last_one_stops_should_have_its_values() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost last = await StartAsync(cluster);
        for (int delay = -10; delay < 40; delay++)
        {
            await (await last.Node.All.GetValuesAsync(Map)).SetAsync("flag", delay);
            Task stopping = RunAfterAsync(delay, () => cluster.StopAsync(last));
            await cluster.DelayAsync(TimeSpan.FromMilliseconds(Math.Max(0, -delay)));

            TestHost next = await StartAsync(cluster);

            Assert.That((await next.Node.All.GetValuesAsync(Map)).GetValueOrDefault("flag", 99), Is.EqualTo(delay));
            await stopping;
            last = next;
        }

        async Task RunAfterAsync(int milliseconds, Func<Task> step)
        {
            await cluster.DelayAsync(TimeSpan.FromMilliseconds(Math.Max(0, milliseconds)));
            await step();
        }
    });

    [Test]
    [Category("Slow")]
    public Task Folder_that_has_missed_pruned_removals_should_not_bring_a_value_back() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost[] hosts = [await StartAsync(cluster), await StartAsync(cluster)];
        ISharedValues<int> values = await hosts[0].Node.All.GetValuesAsync(Map);
        await values.SetAsync("removed", 1);
        await cluster.StopAsync(hosts[1]);
        await values.RemoveAsync("removed");
        await cluster.DelayAsync(Seconds(1));
        foreach (int[] keys in Enumerable.Range(0, 17_000).Chunk(500))
        {
            await Task.WhenAll(keys.Select(key => values.RemoveAsync($"{key}").AsTask()));
        }

        await values.SetAsync("kept", 1);
        await cluster.StopAsync(hosts[0]);

        TestHost next = await StartAsync(cluster);

        Assert.That((await next.Node.All.GetValuesAsync(Map)).Entries.Keys, Is.EqualTo(["kept"]));
    });

    [Test]
    public Task Folder_should_keep_the_latest_100_former_groups_and_all_that_a_shutdown_leaves() =>
        TestCluster.RunAsync(1, static async cluster =>
    {
        TestHost first = await StartAsync(cluster);
        IGroup[] groups = await Task.WhenAll(Enumerable.Range(0, 250).Select(async room =>
        {
            IGroup group = await first.Node.JoinAsync($"room-{room}");
            await (await group.GetValuesAsync(Map)).SetAsync("room", room);
            return group;
        }));
        await LeaveAsync(groups[..130]);
        first.Get<IHostApplicationLifetime>().ApplicationStopping.Register(() => _ = LeaveLaterAsync());
        await cluster.StopAsync(first);

        INode next = (await StartAsync(cluster)).Node;

        int[] rooms = await Task.WhenAll(groups.Select(async group =>
            (await (await next.JoinAsync(group.Name)).GetValuesAsync(Map)).GetValueOrDefault("room", -1)));
        Assert.That(rooms.Where(static room => room >= 0), Is.EqualTo(Enumerable.Range(30, 220)));

        async Task LeaveLaterAsync()
        {
            await Task.Yield();
            await LeaveAsync(groups[130..]);
        }

        static async Task LeaveAsync(IGroup[] left)
        {
            foreach (IGroup group in left)
            {
                await group.DisposeAsync();
            }
        }
    });

    [TestCase("Production", null, true)]
    [TestCase("Production", "", false)]
    [TestCase("Development", null, false)]
    public Task Default_should_store_only_outside_development(string environment, string? folder, bool isStored) =>
        TestCluster.RunAsync(1, (environment, folder, isStored), static async (cluster, input) =>
    {
        TestHost host = await StartAsync(cluster, builder =>
        {
            builder.Environment.EnvironmentName = input.environment;
            builder.Configuration["NodeGroups:DataFolder"] = input.folder;
            builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
        });

        WriteResult result = await (await host.Node.All.GetValuesAsync(Map)).SetAsync("flag", 1);

        Assert.That(result.IsStored, Is.EqualTo(input.isStored));
    });

    private static Task<TestHost> StartAsync(TestCluster cluster, Action<IHostApplicationBuilder>? configure = null) =>
        cluster.StartAsync(
            $"w{cluster.Hosts.Count}",
            host =>
            {
                configure?.Invoke(host);
                host.Services.AddNodeGroups(static options => options.SeedsFolder = "seeds");
            },
            s_setup);

    private static async Task RestartAtRandomAsync(TestCluster cluster)
    {
        Random random = cluster.Random;
        Dictionary<(string Group, string Key), int> written = [];
        List<(TestHost Host, string Group, ISharedValues<int> Values)> copies = [];
        for (int step = 0; step < 25; step++)
        {
            await Task.WhenAll(Enumerable.Range(0, random.Next(copies.Count == 0 ? 1 : 0, 4)).Select(_ => AddAsync()));
            for (int write = 0; write < 3; write++)
            {
                (_, string group, ISharedValues<int> values) = copies[random.Next(copies.Count)];
                (string key, int value) = ($"{random.Next(8)}", random.Next(3) == 0 ? 0 : random.Next(1, 1000));
                WriteResult result = await (value == 0 ? values.RemoveAsync(key) : values.SetAsync(key, value));
                Assert.That(result.IsStored);
                written[(group, key)] = value;
                await cluster.DelayAsync(TimeSpan.FromMilliseconds(random.Next(1, 3)));
            }

            bool endsAll = random.Next(2) == 0;
            foreach (TestHost host in copies.Select(static copy => copy.Host).Distinct().ToArray())
            {
                if (endsAll || random.Next(3) == 0)
                {
                    copies.RemoveAll(copy => copy.Host == host);
                    await EndAsync(host);
                }
            }
        }

        async Task AddAsync()
        {
            await cluster.DelayAsync(TimeSpan.FromMilliseconds(random.Next(40)));
            TestHost host = await StartAsync(cluster);
            foreach (IGroup group in (IGroup[])[host.Node.All,
                await host.Node.JoinAsync(random.Next(2) == 0 ? "a" : "b")])
            {
                ISharedValues<int> values = await group.GetValuesAsync(Map);
                Assert.That(
                    values.Entries,
                    Is.EquivalentTo(written.Where(one => one.Key.Group == group.Name.Value && one.Value != 0)
                        .Select(static one => KeyValuePair.Create(one.Key.Key, one.Value))),
                    $"{group.Name} on {host.Name}");
                copies.Add((host, group.Name.Value, values));
            }
        }

        Task EndAsync(TestHost host)
        {
            if (random.Next(2) == 0)
            {
                return cluster.StopAsync(host);
            }

            cluster.Kill(host);
            return Task.CompletedTask;
        }
    }
}
