namespace NodeGroups.Benchmarks.Day;

/// <summary>What a day is made of.</summary>
/// <param name="Events">The events.</param>
/// <param name="Rate">The requests in a second.</param>
/// <param name="Rest">The time after each event, and for the warm-up.</param>
internal sealed record DayPlan(IReadOnlyList<DayEvent> Events, int Rate, TimeSpan Rest);

/// <summary>Takes one side through the day.</summary>
internal static class DayRun
{
    /// <param name="plan">The plan.</param>
    /// <param name="redisProgram">The path of <c>redis-server</c>; null to use NodeGroups.</param>
    /// <param name="token">Ends the day early.</param>
    public static async Task<List<EventResult>> RunAsync(DayPlan plan, string? redisProgram, CancellationToken token)
    {
        string side = redisProgram is null ? EventResult.Ours : EventResult.Theirs;
        Journal journal = new();
        await using HubClients clients = new(journal);
        using ShopFarm farm = new(journal, redisProgram, token);
        Console.Error.WriteLine($"{side}: starting, and warming up");
        await farm.StartAsync();

        // A static list first has to find out that its spare slots are empty.
        await Task.Delay(TimeSpan.FromSeconds(2), token);
        await clients.ConnectAsync(farm.Proxy, token);
        using Browser browser = new(farm.Proxy, journal);
        ShopLoad load = new(journal, browser, clients.Connections, farm.Instances);
        using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(token);
        Task background = Task.WhenAll(load.RunAsync(plan.Rate, end.Token), RecordUsageAsync(farm, end.Token));
        List<Func<EventResult>> results = [];
        try
        {
            await RestAsync();
            DayEvents steps = new(farm, load, journal, token);
            foreach (DayEvent next in plan.Events.Where(one => farm.HasRedis || one.Name != DayEvents.RestartOfRedis))
            {
                Console.Error.WriteLine($"{side}: {next.Name}, after {journal.Now.TotalSeconds:N0} s");
                TimeSpan start = journal.Now;
                await next.RunAsync(steps);
                TimeSpan ended = journal.Now;
                List<Sample> deliveries = await RestAsync();
                EventTimes times = new(start, ended, journal.Now);
                results.Add(() => EventResult.Of(next, side, times, journal, deliveries));
            }
        }
        finally
        {
            await end.CancelAsync();
            await background;
        }

        // Only now has each request ended.
        return results.ConvertAll(static result => result());

        async Task<List<Sample>> RestAsync()
        {
            await Task.Delay(plan.Rest, token);
            return [.. clients.Connections.Check(), .. farm.Instances.Check()];
        }
    }

    private static async Task RecordUsageAsync(ShopFarm farm, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            farm.RecordUsage();
            await Task.Delay(TimeSpan.FromSeconds(0.25), end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
