using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>A way in which a platform replaces instances, or changes their number. It excuses nothing.</summary>
internal abstract class Deployment(Shop shop) : Incident(shop)
{
    public override bool CanStart => true;

    public override bool IsOperation => true;

    /// <summary>Starts new instances, and then stops the old ones together.</summary>
    protected async Task ReplaceAsync(TestHost[] old)
    {
        int size = Fleet.Instances.Count;
        await Fleet.StartAsync(old.Length);
        await PauseAsync();
        await Task.WhenAll(old.Select(Fleet.StopAsync));

        // A seed address can get its new instance only now.
        await PauseAsync();
        await Fleet.StartAsync(old.Count(Fleet.IsSeed));
        await Fleet.ScaleAsync(Math.Min(size, Fleet.Instances.Count));
    }

    protected Task PauseAsync() => Cluster.DelayAsync(Referee.Draw(0, Referee.Choose([0, 0, 1, 20])));
}

internal sealed class Rolling(Shop shop) : Deployment(shop)
{
    public override async Task RunAsync()
    {
        if (Fleet.StandaloneHost is { } seed && IsAlone)
        {
            await Cluster.StopAsync(seed);
            await PauseAsync();
            await Cluster.RestartAsync(seed);
        }

        if (Fleet.Instances is [TestHost only] && IsAlone)
        {
            await Fleet.StopLastAsync(only);
            await PauseAsync();
            await Fleet.RestartAsync(only);
            return;
        }

        bool keepsMachines = Referee.Random.Next(2) == 0;
        foreach (TestHost host in Fleet.Shuffle().Where(Fleet.Instances.Contains))
        {
            await Fleet.StopAsync(host);
            await PauseAsync();
            await (keepsMachines ? Fleet.RestartAsync(host) : Fleet.StartAsync());
            await PauseAsync();
        }
    }
}

internal sealed class Surge(Shop shop) : Deployment(shop)
{
    public override async Task RunAsync()
    {
        foreach (TestHost[] batch in Fleet.Shuffle().Chunk(Referee.Random.Next(1, 3)))
        {
            // One may have made room for a seed node already.
            await ReplaceAsync(Array.FindAll(batch, Fleet.Instances.Contains));
        }
    }
}

internal sealed class BlueGreen(Shop shop) : Deployment(shop)
{
    public override Task RunAsync() => ReplaceAsync(Fleet.Shuffle());
}

internal sealed class Scaling(Shop shop) : Deployment(shop)
{
    public override Task RunAsync() => Fleet.ScaleAsync(Referee.Random.Next(Shop.Settings.Fewest, Shop.Settings.Most + 1));
}

/// <summary>A new instance loads its data, and starts its node much later. It then replaces another one.</summary>
internal sealed class LongWarmUp(Shop shop) : Deployment(shop)
{
    public override async Task RunAsync()
    {
        int size = Fleet.Instances.Count;
        Shop.NextWarmUp = Referee.Draw(10, 120);
        await Fleet.StartAsync();
        await Fleet.ScaleAsync(size);
    }
}

internal sealed class ShortJobs(Shop shop) : Deployment(shop)
{
    public override async Task RunAsync()
    {
        for (int i = 0; i < 5; i++)
        {
            int size = Referee.Choose([NumberedBytes.Smallest, 60_000, 100_000]);
            await Fleet.RunShortJobAsync([.. Enumerable.Repeat(size, Referee.Random.Next(1, 4))]);
            await Cluster.DelayAsync(Referee.Draw(0, 2));
        }
    }
}
