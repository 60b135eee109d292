using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>The ways in which a platform replaces instances, and changes their number.</summary>
internal sealed class Rollouts(Shop shop, Fleet fleet, int fewestInstances, int mostInstances)
{
    private readonly Referee _referee = shop.Referee;

    public Task RunOneAsync()
    {
        (string name, Func<Task> run) = _referee.Choose<(string, Func<Task>)>(
        [
            ("a rolling deployment", RollAsync),
            ("a rolling deployment with surge", SurgeAsync),
            ("a blue/green deployment", SwitchAsync),
            ("scaling", ScaleAsync),
        ]);
        _referee.Cluster.Log($"== {name}");
        return run();
    }

    public Task ScaleAsync(int size) =>
        size > fleet.Instances.Count ? fleet.StartAsync(size - fleet.Instances.Count) : ShrinkAsync(size);

    private async Task RollAsync()
    {
        if (fleet.StandaloneHost is { } seed)
        {
            await _referee.Cluster.StopAsync(seed);
            await PauseAsync();
            await _referee.Cluster.RestartAsync(seed);
        }

        if (fleet.Instances is [TestHost only])
        {
            await fleet.StopLastAsync(only);
            await PauseAsync();
            await fleet.RestartAsync(only);
            return;
        }

        bool keepsMachines = _referee.Random.Next(2) == 0;
        foreach (TestHost host in Shuffle())
        {
            await fleet.StopAsync(host);
            await PauseAsync();
            await (keepsMachines ? fleet.RestartAsync(host) : fleet.StartAsync());
            await PauseAsync();
        }
    }

    private async Task SurgeAsync()
    {
        foreach (TestHost[] batch in Shuffle().Chunk(_referee.Random.Next(1, 3)))
        {
            // One may have made room for a seed node already.
            await ReplaceAsync(Array.FindAll(batch, fleet.Instances.Contains));
        }
    }

    private Task SwitchAsync() => ReplaceAsync(Shuffle());

    /// <summary>Starts new instances, and then stops the old ones together.</summary>
    private async Task ReplaceAsync(TestHost[] old)
    {
        int size = fleet.Instances.Count;
        await fleet.StartAsync(old.Length);
        await PauseAsync();
        await Task.WhenAll(old.Select(fleet.StopAsync));

        // A seed address can get its new instance only now.
        await PauseAsync();
        await fleet.StartAsync(old.Count(fleet.IsSeed));
        await ShrinkAsync(size);
    }

    private Task ScaleAsync() => ScaleAsync(_referee.Random.Next(fewestInstances, mostInstances + 1));

    private Task ShrinkAsync(int size) =>
        Task.WhenAll(Shuffle().OrderByDescending(fleet.IsSeed).Skip(size).Select(fleet.StopAsync));

    private Task PauseAsync() => _referee.Cluster.DelayAsync(_referee.Draw(0, _referee.Choose([0, 0, 1, 20])));

    private TestHost[] Shuffle()
    {
        TestHost[] hosts = [.. fleet.Instances];
        _referee.Random.Shuffle(hosts);
        return hosts;
    }
}
