using System.Text.Json;
using NodeGroups.Benchmarks.Clusters;
using NodeGroups.Testing;
using NodeGroups.Values;

namespace NodeGroups.Benchmarks.Growth;

/// <summary>The operations whose size is the number of groups, subscriptions, values or jobs next to them.</summary>
internal static class CountWorkloads
{
    private const int Members = 5;

    private static readonly Topic<int> s_topic = Topic.Create<int>("numbers");

    /// <summary>Long enough for the gossip about a join.</summary>
    private static readonly TimeSpan s_settling = TimeSpan.FromSeconds(1);

    /// <summary>A new node joins each of the groups that the others are in.</summary>
    public static async Task<Cost> JoinAsync(Workload load, int groups)
    {
        BenchmarkCluster cluster = await load.StartNodesAsync(Members);
        IGroup[][] joined = await JoinAllAsync(load, groups);
        Node joining = load.Own(await cluster.StartNodeAsync(Members));
        load.Nodes.Add(joining);
        await Task.Delay(s_settling);
        return await load.MeasureAsync(async () =>
        {
            await JoinEachAsync(joining, groups);
            await Task.WhenAll(joined.Select(static own => own[^1].WaitForMembersAsync(Members + 1).AsTask()));
            await Task.Delay(s_settling);
            return groups;
        });
    }

    /// <summary>One node publishes a message in each group every ten seconds. Time is virtual, because real threads
    /// would mostly spin between so few messages.</summary>
    public static async Task<Cost> PublishInGroupsAsync(int groups)
    {
        // The scenario has its own process, and its transcript must not contain a measured time.
        string file = Path.GetTempFileName();
        await TestCluster.RunAsync(seed: 1, (groups, file), static async (cluster, given) =>
        {
            await using Workload load = new(duration: default);
            while (load.Nodes.Count < Members)
            {
                load.Nodes.Add((await cluster.StartAsync($"n{load.Nodes.Count}")).Node);
            }

            IGroup[] own = (await JoinAllAsync(load, given.groups))[0];
            await PublishAsync();
            File.WriteAllText(given.file, JsonSerializer.Serialize(await load.MeasureAsync(PublishAsync)));

            async Task<long> PublishAsync()
            {
                const int Messages = 1000;
                for (int i = 0; i < Messages; i++)
                {
                    await own[i % own.Length].GossipAsync(s_topic, i);
                    await cluster.DelayAsync(TimeSpan.FromSeconds(10) / own.Length);
                }

                return Messages;
            }
        });
        Cost cost = JsonSerializer.Deserialize<Cost>(await File.ReadAllTextAsync(file))!;
        File.Delete(file);
        return cost;
    }

    public static async Task<Cost> SubscribeAsync(Workload load, int subscriptions)
    {
        await load.StartNodesAsync(1);
        IGroup all = load.Nodes[0].All;
        for (int i = 0; i < subscriptions; i++)
        {
            _ = all.Subscribe(s_topic);
        }

        return await load.RepeatAsync(operationsPerRound: 1, () => all.Subscribe(s_topic).DisposeAsync().AsTask());
    }

    /// <summary>Writes a value of a large map, and then reads the entries of a small map.</summary>
    public static async Task<Cost> WriteValueAsync(Workload load, int values)
    {
        await load.StartNodesAsync(3);
        ISharedValues<int> large = await load.Nodes[0].All.GetValuesAsync(ValueMap.Create<int>("large"));
        ISharedValues<int> small = await load.Nodes[0].All.GetValuesAsync(ValueMap.Create<int>("small"));
        await small.SetAsync("only", 1);
        await Parallel.ForAsync(0, values, async (key, stop) => await large.SetAsync($"{key}", key, stop));
        int writes = 0;
        return await load.RepeatAsync(operationsPerRound: 1, async () =>
        {
            await large.SetAsync($"{++writes % values}", -writes);
            _ = small.Entries;
        });
    }

    public static async Task<Cost> CallOwnerAsync(Workload load, int jobs)
    {
        RpcMethod<int, int> echo = RpcMethod.Create<int, int>("echo");
        string[] keys = [.. Enumerable.Range(0, jobs).Select(static number => $"key-{number}")];
        await load.StartNodesAsync(3);
        foreach (INode node in load.Nodes)
        {
            node.Handle(echo, static (argument, _, _) => ValueTask.FromResult(argument));
            _ = node.RunOwnedAsync("jobs", keys, static (_, stop) => Task.Delay(Timeout.Infinite, stop));
        }

        await Task.Delay(s_settling);
        int calls = 0;
        return await load.RepeatAsync(
            () =>
                load.Nodes[0].CallOwnerAsync("jobs", keys[Interlocked.Increment(ref calls) % jobs], echo, 1).AsTask());
    }

    private static async Task<IGroup[][]> JoinAllAsync(Workload load, int groups)
    {
        IGroup[][] joined = await Task.WhenAll(load.Nodes.Select(node => JoinEachAsync(node, groups)));
        await Task.WhenAll(joined.Select(static own => own[^1].WaitForMembersAsync(Members).AsTask()));
        return joined;
    }

    private static async Task<IGroup[]> JoinEachAsync(INode node, int groups)
    {
        IGroup[] joined = new IGroup[groups];
        for (int i = 0; i < groups; i++)
        {
            joined[i] = await node.JoinAsync($"tenant-{i}");
        }

        return joined;
    }
}
