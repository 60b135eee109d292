using System.Collections.Concurrent;
using System.Globalization;

namespace NodeGroups.Trials;

/// <summary>The visitors of a farm: users who are signed in, and a crawler that fills the cache.</summary>
internal sealed class CrawledSite(SessionFarm farm, CancellationToken end) : IDisposable
{
    public const int PageBytes = 50_000;

    private const int PagesInRequest = 10;

    private static readonly TimeSpan s_userPause = TimeSpan.FromMilliseconds(500);

    private readonly HttpClient _crawler = new(new SocketsHttpHandler { UseProxy = false });
    private int _pages;
    private int _visits;

    public int Pages => Volatile.Read(ref _pages);

    public int Visits => Volatile.Read(ref _visits);

    /// <summary>Gets a sentence for each user who has lost a ticket or a session.</summary>
    public ConcurrentQueue<string> Losses { get; } = [];

    private Uri AnyInstance => farm.Urls[Random.Shared.Next(farm.Urls.Count)];

    /// <summary>Caches pages at about ten megabytes a second, while a condition holds.</summary>
    public async Task CrawlAsync(Func<bool> continues)
    {
        while (continues())
        {
            Task pause = Task.Delay(TimeSpan.FromMilliseconds(50), end);
            await _crawler.GetStringAsync(new Uri(AnyInstance, $"/cache-pages?count={PagesInRequest}&bytes={PageBytes}"), end);
            Interlocked.Add(ref _pages, PagesInRequest);
            await pause;
        }
    }

    /// <summary>Signs a user in. The ticket is never written again, while each visit counts in the session.</summary>
    /// <param name="user">The user's name.</param>
    /// <param name="idle">A task until whose end the user does nothing.</param>
    /// <param name="over">A task after whose end the user makes a last visit.</param>
    public async Task VisitAsync(string user, Task idle, Task over)
    {
        using HttpClient browser = new(new SocketsHttpHandler { UseProxy = false });
        await GetAsync($"/tickets/{user}/issue");
        await GetAsync("/count");
        await idle;
        bool isLast = false;
        for (int expected = 2; !isLast; expected++)
        {
            await Task.Delay(s_userPause * (0.5 + Random.Shared.NextDouble()), end);
            isLast = over.IsCompleted;
            bool hasTicket = await GetAsync($"/tickets/{user}") == "true";
            int count = int.Parse(await GetAsync("/count"), CultureInfo.InvariantCulture);
            Interlocked.Increment(ref _visits);
            if (!hasTicket || count != expected)
            {
                Losses.Enqueue($"{user} has lost the {(hasTicket ? "session" : "ticket")} at visit {expected}, after {Pages} pages.");
                return;
            }
        }

        Task<string> GetAsync(string path) => browser.GetStringAsync(new Uri(AnyInstance, path), end);
    }

    public void Dispose() => _crawler.Dispose();
}
