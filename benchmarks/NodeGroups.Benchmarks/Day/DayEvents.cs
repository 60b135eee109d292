namespace NodeGroups.Benchmarks.Day;

/// <summary>Something that happens to the shop.</summary>
/// <param name="Name">Its name.</param>
/// <param name="FailsNoRequest">Whether the manual promises that no request fails.</param>
/// <param name="RunAsync">Its steps, after which five instances run again.</param>
internal sealed record DayEvent(string Name, bool FailsNoRequest, Func<DayEvents, Task> RunAsync);

/// <summary>The events of the day, and their steps.</summary>
internal sealed class DayEvents(ShopFarm farm, ShopLoad load, Journal journal, CancellationToken token)
{
    public const string RestartOfRedis = "redis-restart";

    /// <summary>How long a fault lasts.</summary>
    private const int FaultSeconds = 10;

    public static DayEvent[] All { get; } =
    [
        new("calm", FailsNoRequest: true, static events => events.WaitAsync(FaultSeconds)),
        new("deployment", FailsNoRequest: true, static events => events.DeployAsync()),
        new("scaling", FailsNoRequest: true, static events => events.ScaleAsync()),
        new("kill", FailsNoRequest: false, static events => events.KillAsync()),
        new("freeze", FailsNoRequest: false, static events => events.FreezeAsync()),
        new("starvation", FailsNoRequest: false, static events => events.StarveAsync()),
        new("import", FailsNoRequest: true, static events => events.ImportAsync()),
        new("restart", FailsNoRequest: false, static events => events.RestartAllAsync()),
        new(RestartOfRedis, FailsNoRequest: false, static events => events.RestartRedisAsync()),
    ];

    private static IEnumerable<int> Slots => Enumerable.Range(0, ShopFarm.Size);

    private Task WaitAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), token);

    private async Task DeployAsync()
    {
        foreach (int slot in Slots)
        {
            await farm.StopAsync(slot);
            await farm.StartAsync(slot);
            await WaitAsync(1);
        }
    }

    private async Task ScaleAsync()
    {
        int[] spare = [.. Enumerable.Range(ShopFarm.Size, ShopFarm.SpareSlots)];
        await Task.WhenAll(spare.Select(farm.StartAsync));
        await farm.ListAsync(ShopFarm.Size + ShopFarm.SpareSlots);
        await WaitAsync(5);
        await farm.ListAsync(ShopFarm.Size);
        await Task.WhenAll(spare.Select(farm.StopAsync));
    }

    private async Task KillAsync()
    {
        await journal.ImpairAsync([farm.PortOf(0)], async () =>
        {
            await farm.KillAsync(slot: 0);
            await WaitAsync(3);
        });
        await farm.StartAsync(slot: 0);
    }

    private Task FreezeAsync() => journal.ImpairAsync([farm.PortOf(1), farm.PortOf(2)], async () =>
    {
        farm.ProgramOf(1).Freeze();
        farm.ProgramOf(2).Freeze();
        await WaitAsync(FaultSeconds);
        farm.ProgramOf(1).Continue();
        farm.ProgramOf(2).Continue();
    });

    private Task StarveAsync() => journal.ImpairAsync([farm.PortOf(3)], async () =>
    {
        await farm.VisitAsync(slot: 3, $"/starve?seconds={FaultSeconds}");
        await WaitAsync(FaultSeconds);
    });

    private Task ImportAsync() => load.Products.ImportAsync(version => farm.VisitAsync(slot: 4, $"/import?version={version}"), token);

    private Task RestartAllAsync() => journal.ImpairAsync(ports: null, async () =>
    {
        await Task.WhenAll(Slots.Select(farm.StopAsync));
        await Task.WhenAll(Slots.Select(farm.StartAsync));
    });

    private Task RestartRedisAsync() => farm.RestartRedisAsync();
}
