namespace NodeGroups.Trials;

/// <summary>Takes the last instance of a farm through three sicknesses, while its users count.</summary>
/// <param name="farm">The farm, which has started.</param>
/// <param name="phase">The time of each sickness. Starvation lasts five times as long.</param>
/// <param name="end">Ends the run early.</param>
internal sealed class SickRun(SessionFarm farm, TimeSpan phase, CancellationToken end) : IDisposable
{
    /// <summary>A starved instance is at risk only after about half a minute.</summary>
    public const int PhasesOfStarvation = 5;

    private const int BlockingClients = 200;
    private const int MomentsWithoutMemory = 3;

    private static readonly TimeSpan s_recovery = TimeSpan.FromSeconds(20);

    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });

    public SessionUsers Users { get; } = new(farm);

    private Uri Healthy => farm.Urls[0];

    private Uri Sick => farm.Urls[^1];

    public Task StayWellAsync() => Task.Delay(phase / 2, end);

    public Task StarveAsync()
    {
        Task over = Task.Delay(PhasesOfStarvation * phase, end);
        return Task.WhenAll(Enumerable.Range(0, BlockingClients).Select(async _ =>
        {
            while (!over.IsCompleted)
            {
                await GetAsync(Sick, "/block?milliseconds=500");
            }
        }));
    }

    public Task ThrottleAsync() => farm.Instances[^1].ThrottleAsync(until: Task.Delay(phase, end));

    public async Task ExhaustMemoryAsync()
    {
        await GetAsync(Healthy, "/sign-in");
        for (int i = 0; i < MomentsWithoutMemory; i++)
        {
            Task over = Task.Delay(phase / MomentsWithoutMemory, end);
            using HttpResponseMessage full = await _client.GetAsync(
                new Uri(Sick, "/exhaust?milliseconds=1000"), HttpCompletionOption.ResponseHeadersRead, end);
            full.EnsureSuccessStatusCode();

            // The pages are more than the rest of the heap holds, so the sick instance fails to copy one.
            await GetAsync(Healthy, "/cache-pages?count=12&bytes=400000");
            await over;
        }
    }

    /// <summary>Removes a key on a healthy instance, and asks the sick one for it until that answers.</summary>
    /// <returns>A sentence if the key is still there, or the instance does not recover; otherwise null.</returns>
    public async Task<string?> CheckRemovalAsync()
    {
        await GetAsync(Healthy, "/sign-out");
        Task over = Task.Delay(s_recovery, end);
        while (!over.IsCompleted && !farm.Instances[^1].HasCrashed)
        {
            Task<string?> ticket = TryGetAsync(Sick, "/ticket");
            if (await Task.WhenAny(ticket, over) == ticket && await ticket is { } answer)
            {
                return answer == "false" ? null : "A removed key is still there on the instance that had no memory.";
            }

            await Task.Delay(TimeSpan.FromMilliseconds(200), end);
        }

        return "The instance that had no memory does not answer again.";
    }

    public void Dispose() => _client.Dispose();

    private Task<string> GetAsync(Uri instance, string path) => _client.GetStringAsync(new Uri(instance, path), end);

    private async Task<string?> TryGetAsync(Uri instance, string path)
    {
        try
        {
            return await GetAsync(instance, path);
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException)
        {
            return null;
        }
    }
}
