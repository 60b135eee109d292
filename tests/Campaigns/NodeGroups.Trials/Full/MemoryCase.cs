using System.Globalization;

namespace NodeGroups.Trials;

/// <summary>A case of the system test <c>memory</c>. The first two instances are healthy.</summary>
/// <param name="Name">The name for <c>--case</c>.</param>
internal abstract record MemoryCase(string Name)
{
    public const int Healthy = 2;

    private const int LivePercentLimit = 70;

    private static readonly HttpClient s_client = new() { Timeout = Timeout.InfiniteTimeSpan };

    public bool FillsCache { get; init; }

    /// <summary>Gets the number of further instances, which freeze or starve.</summary>
    public int Impaired { get; init; }

    /// <inheritdoc cref="SessionFarm.Unlimited"/>
    public int Unlimited { get; init; }

    /// <summary>Gets whether the nodes have to keep fewer messages than their limits allow, and to log that.</summary>
    public abstract bool KeepsLess { get; }

    /// <summary>Returns whether the heap had room at each <see cref="OutOfMemoryException"/> of an instance. The
    /// runtime can fail a large allocation while most of its committed memory is free.</summary>
    /// <param name="livePercent">The instance's value from <see cref="GetLivePercentsAsync"/>.</param>
    public static bool HadRoom(long livePercent) => livePercent is >= 0 and < LivePercentLimit;

    /// <summary>Returns for each healthy instance the highest percentage of its heap that was live at an
    /// <see cref="OutOfMemoryException"/>; -1 if it has had none.</summary>
    public static Task<long[]> GetLivePercentsAsync(SessionFarm farm, CancellationToken end) =>
        GetNumbersAsync(farm, Healthy, "heap/live-percent", end);

    /// <returns>The line of the result.</returns>
    /// <exception cref="RecipeFailedException">A healthy instance has missed something.</exception>
    public async Task<string> RunAsync(SessionFarm farm, CancellationToken end)
    {
        await farm.StartAsync(end);
        await GetAsync(farm, Healthy, "heap/watch", end);
        if (FillsCache)
        {
            await GetAsync(farm, instances: 1, "cache-pages?count=700&bytes=80000", end);
        }

        string result = await RunLoadAsync(farm, end);
        long[] heaps = await GetNumbersAsync(farm, Healthy, "import/heap", end);
        return $"{Name}: {result}; the sender then has {heaps[0] >> 20} MiB, the member {heaps[1] >> 20} MiB.";
    }

    protected static Task<string[]> GetAsync(SessionFarm farm, int instances, string path, CancellationToken end) =>
        Task.WhenAll(farm.Urls.Take(instances).Select(url => s_client.GetStringAsync(new Uri(url, path), end)));

    protected static async Task<long[]> GetNumbersAsync(
        SessionFarm farm, int instances, string path, CancellationToken end) =>
        Array.ConvertAll(
            await GetAsync(farm, instances, path, end), static text => long.Parse(text, CultureInfo.InvariantCulture));

    protected abstract Task<string> RunLoadAsync(SessionFarm farm, CancellationToken end);
}
