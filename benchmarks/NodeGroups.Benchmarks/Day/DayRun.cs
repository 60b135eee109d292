namespace NodeGroups.Benchmarks.Day;

/// <summary>What a day is made of.</summary>
/// <param name="Events">The events.</param>
/// <param name="Rate">The requests in a second.</param>
/// <param name="Rest">The longest time after an event.</param>
/// <param name="WarmUp">The longest time of the warm-up.</param>
internal sealed record DayPlan(IReadOnlyList<DayEvent> Events, int Rate, TimeSpan Rest, TimeSpan WarmUp);

/// <summary>Takes one side through the day.</summary>
internal static class DayRun
{
    /// <summary>.NET optimizes a method after some calls, so more requests shorten the warm-up. Still more would leave
    /// two cores no time for that.</summary>
    private const int WarmUpRate = 150;

    /// <summary>A rest ends when the CPU time is at most this multiple of that before the first event.</summary>
    private const double RecoveredCpuRatio = 1.15;

    private static readonly TimeSpan s_restAfterChange = 2 * EventResult.Margin;

    /// <summary>A member counts as slow for 15 seconds after a fault, and the next event is to meet a healthy cluster.</summary>
    private static readonly TimeSpan s_restAfterFault = TimeSpan.FromSeconds(20);

    /// <param name="plan">The plan.</param>
    /// <param name="redisProgram">The path of <c>redis-server</c>; null to use NodeGroups.</param>
    /// <param name="token">Ends the day early.</param>
    public static async Task<List<EventResult>> RunAsync(DayPlan plan, string? redisProgram, CancellationToken token)
    {
        string side = redisProgram is null ? EventResult.Ours : EventResult.Theirs;
        Journal journal = new();
        await using HubClients clients = new(journal);
        using ShopFarm farm = new(journal, redisProgram, token);
        Console.Error.WriteLine($"{side}: starting");
        await farm.StartAsync();
        await clients.ConnectAsync(farm.Proxy, token);
        using Browser browser = new(farm.Proxy, journal);
        ShopLoad load = new(journal, browser, clients.Connections, farm.Instances);
        Console.Error.WriteLine($"{side}: warming up for at most {plan.WarmUp.TotalSeconds} s");
        if (!await WarmUpAsync(plan, farm, load, token))
        {
            Console.Error.WriteLine($"{side}: the instances still compile their code");
        }

        using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(token);
        Task background = Task.WhenAll(load.RunAsync(plan.Rate, end.Token), RecordUsageAsync(farm, end.Token));
        List<Func<EventResult>> results = [];
        try
        {
            await Task.Delay(EventResult.Margin, token);
            double calmCores = MeasureRecentCores(journal);
            DayEvents steps = new(farm, load, journal, token);
            foreach (DayEvent next in plan.Events.Where(one => farm.HasRedis || one.Name != DayEvents.RestartOfRedis))
            {
                Console.Error.WriteLine($"{side}: {next.Name}, after {journal.Now.TotalSeconds:N0} s");
                TimeSpan start = journal.Now;
                await next.RunAsync(steps);
                TimeSpan ended = journal.Now;
                await RestAsync(journal, next.FailsNoRequest ? s_restAfterChange : s_restAfterFault, plan.Rest, calmCores, token);
                List<Sample> deliveries = [.. clients.Check(), .. farm.Instances.Check()];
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
    }

    /// <returns>Whether the instances hardly compile any more.</returns>
    private static async Task<bool> WarmUpAsync(DayPlan plan, ShopFarm farm, ShopLoad load, CancellationToken token)
    {
        using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(token);
        Task running = load.RunAsync(Math.Max(plan.Rate, WarmUpRate), end.Token);
        try
        {
            bool hasSettled = false;
            for (TimeSpan time = TimeSpan.Zero; !hasSettled && time < plan.WarmUp; time += EventResult.Margin)
            {
                long before = await farm.CountCompiledMethodsAsync();
                await Task.Delay(EventResult.Margin, token);
                hasSettled = Compilation.HasSettled(await farm.CountCompiledMethodsAsync() - before, ShopFarm.Size, EventResult.Margin);
            }

            return hasSettled;
        }
        finally
        {
            await end.CancelAsync();
            await running;
        }
    }

    private static async Task RestAsync(Journal journal, TimeSpan shortest, TimeSpan longest, double calmCores, CancellationToken token)
    {
        TimeSpan end = journal.Now + longest;
        await Task.Delay(shortest, token);
        while (journal.Now < end && MeasureRecentCores(journal) > RecoveredCpuRatio * calmCores)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), token);
        }
    }

    private static double MeasureRecentCores(Journal journal) => Period.Of(journal, journal.Now - EventResult.Margin, journal.Now).Cores;

    private static async Task RecordUsageAsync(ShopFarm farm, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            farm.RecordUsage();
            await Task.Delay(TimeSpan.FromSeconds(0.25), end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
