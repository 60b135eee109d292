using System.Diagnostics;

namespace NodeGroups.Trials;

/// <summary>The first instance makes bursts of calls to the impaired instances, and then to the healthy one, where all
/// have to succeed.</summary>
/// <param name="Name">The name for <c>--case</c>.</param>
/// <param name="Count">The calls of a burst.</param>
/// <param name="RequestBytes">The size of an argument.</param>
/// <param name="ReplyBytes">The size of a reply.</param>
internal sealed record CallCase(string Name, int Count, int RequestBytes, int ReplyBytes) : MemoryCase(Name)
{
    private const int Bursts = 5;

    /// <summary>Gets whether the impaired instances still run for moments, instead of being frozen.</summary>
    public bool Starves { get; init; }

    public override bool KeepsLess => false;

    /// <summary>Gets the calls of a burst to the healthy instance. A full cache and the impaired instances nearly fill
    /// the heap, which leaves each of four peers only its send queue and an equal part of the least share.</summary>
    private int HealthyCount => FillsCache && Impaired > 0 ? Count / 4 : Count;

    protected override async Task<string> RunLoadAsync(SessionFarm farm, CancellationToken end)
    {
        await GetAsync(farm, farm.Size, $"pictures/serve?members={farm.Size}", end);
        List<RecipeInstance> impaired = farm.Instances[Healthy..];
        Task<TimeSpan> load;
        if (Starves)
        {
            load = CallAsync(farm, impaired, end);
            await Task.WhenAll(impaired.Select(one => one.ThrottleAsync(until: load)));
        }
        else
        {
            impaired.ForEach(static one => one.Freeze());
            load = CallAsync(farm, impaired, end);
        }

        return FormattableString.Invariant(
            $"{Bursts} bursts of {HealthyCount} calls, the longest in {(await load).TotalSeconds:F1} s");
    }

    /// <returns>The time of the longest burst to the healthy instance.</returns>
    private async Task<TimeSpan> CallAsync(SessionFarm farm, List<RecipeInstance> impaired, CancellationToken end)
    {
        List<Task> unanswered = [];
        TimeSpan longest = TimeSpan.Zero;
        for (int burst = 0; burst < Bursts; burst++)
        {
            unanswered.AddRange(impaired.Select(one => CallAllAtOnceAsync(one, Count)));
            await Task.Delay(TimeSpan.FromSeconds(1), end);
            Stopwatch time = Stopwatch.StartNew();
            long succeeded = await CallAllAtOnceAsync(farm.Instances[1], HealthyCount);
            longest = time.Elapsed > longest ? time.Elapsed : longest;
            if (succeeded != HealthyCount)
            {
                throw new RecipeFailedException(
                    $"Only {succeeded} of {HealthyCount} calls to a healthy instance have succeeded.");
            }
        }

        await Task.WhenAll(unanswered);
        return longest;

        async Task<long> CallAllAtOnceAsync(RecipeInstance target, int count)
        {
            string query = $"from={target.Address}&count={count}&requestBytes={RequestBytes}&replyBytes={ReplyBytes}";
            return (await GetNumbersAsync(farm, instances: 1, $"pictures/load?{query}", end))[0];
        }
    }
}
