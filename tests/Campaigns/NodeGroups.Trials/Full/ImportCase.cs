using System.Diagnostics;
using System.Text.Json;

namespace NodeGroups.Trials;

/// <summary>The first instance publishes numbered messages, which the healthy ones have to receive without a
/// gap, unless an instance runs out of memory and the loss is reported.</summary>
/// <param name="Name">The name for <c>--case</c>.</param>
/// <param name="Count">The number of messages.</param>
/// <param name="Bytes">Their size.</param>
/// <param name="Groups">The groups among which they are divided.</param>
internal sealed record ImportCase(string Name, int Count, int Bytes, int Groups) : MemoryCase(Name)
{
    /// <summary>Gets whether the readers are slow, and hold the publisher.</summary>
    public bool IsHolding { get; init; }

    /// <summary>Gets the subscriptions of each group that are read.</summary>
    public int Active { get; init; } = 1;

    /// <summary>Gets the subscriptions of each group that are never read.</summary>
    public int Paused { get; init; }

    public override bool KeepsLess => (long)Count * Bytes > SessionFarm.HeapLimit / 8;

    protected override async Task<string> RunLoadAsync(SessionFarm farm, CancellationToken end)
    {
        string readers = $"readers={(IsHolding ? "holding" : "healthy")}&active={Active}&paused={Paused}";
        await GetAsync(farm, farm.Size, $"import/join?groups={Groups}&members={farm.Size}&{readers}", end);

        // Peers freeze when the windows have grown, so that most is under way to them.
        int first = Count / 6;
        Stopwatch time = Stopwatch.StartNew();
        await GetAsync(farm, instances: 1, $"import/publish?count={first}&bytes={Bytes}", end);
        farm.Instances[Healthy..].ForEach(static one => one.Freeze());
        await GetAsync(farm, instances: 1, $"import/publish?count={Count - first}&bytes={Bytes}", end);
        await GetAsync(farm, instances: 1, "import/end", end);
        ImportResult[] results = Array.ConvertAll(
            await GetAsync(farm, Healthy, "import/received", end),
            static json => JsonSerializer.Deserialize<ImportResult>(json, JsonSerializerOptions.Web)!);
        double seconds = time.Elapsed.TotalSeconds;
        bool hasRunOutOfMemory = (await GetLivePercentsAsync(farm, end)).Any(HadRoom);
        if (Array.Find(results, result => !result.IsAcceptable(hasRunOutOfMemory)) is { } failed)
        {
            throw new RecipeFailedException(
                $"An instance missed {failed.Missed} of {Count * Active} messages. {failed.Unreported} were dropped "
                + $"or not reported, and {failed.Disordered} arrived twice or out of order.");
        }

        long missed = results.Sum(static result => result.Missed);
        string losses = missed > 0 ? $", of which {missed} were reported as lost" : "";
        return FormattableString.Invariant($"{Count} messages in {seconds:F1} s{losses}");
    }
}
