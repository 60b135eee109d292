namespace NodeGroups.Testing.Tests;

/// <summary>The steps that many scenarios take.</summary>
internal static class ClusterSteps
{
    public static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(seconds);

    /// <summary>Starts hosts with the usual application, and waits until all know each other.</summary>
    public static async Task<TestHost[]> StartManyAsync(this TestCluster cluster, int count)
    {
        for (int i = 1; i <= count; i++)
        {
            await cluster.StartAsync($"w{i}", Applications.Usual);
        }

        await cluster.UntilWholeAsync();
        return [.. cluster.Hosts];
    }

    /// <summary>Waits until each running host sees exactly the running hosts.</summary>
    public static Task UntilWholeAsync(this TestCluster cluster) => cluster.UntilAsync(() =>
    {
        INode[] nodes = [.. cluster.Hosts.Where(host => host.IsRunning).Select(host => host.Node)];
        return nodes.All(node =>
            node.All.View.Members.Select(member => member.Id).ToHashSet().SetEquals(nodes.Select(other => other.Id)));
    });

    public static async Task<TimeSpan> MeasureAsync(this TestCluster cluster, Func<Task> step)
    {
        TimeSpan before = cluster.Elapsed;
        await step();
        return cluster.Elapsed - before;
    }

    public static IEnumerable<string> Sees(this TestHost host) =>
        host.Node.All.View.Members.Select(member => member.Name).Order(StringComparer.Ordinal);

    public static IReadOnlyList<string> Mail(this TestHost host) => host.Get<Mailbox>().Texts;

    public static Task<int> PostAsync(this TestHost from, TestHost to, string text) =>
        from.Node.CallAsync(to.Address, Mailbox.Post, text).AsTask();
}
