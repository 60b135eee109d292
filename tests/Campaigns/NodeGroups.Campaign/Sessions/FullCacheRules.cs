using Microsoft.Extensions.Caching.Distributed;
using NodeGroups.Caching;
using NodeGroups.Testing;

namespace NodeGroups.Campaign;

/// <summary>Keeps the distributed cache full, as a crawler and removed tags do, and holds the rules of eviction.</summary>
internal sealed class FullCacheRules(Referee referee)
{
    public const int SmallLimit = 2 << 20;
    public const int LargeLimit = 4 << 20;

    /// <summary>An entry that all instances read, and that none writes again within its round.</summary>
    private const string Used = "used";

    /// <summary>An entry that is younger than <see cref="Used"/>, and that no instance reads.</summary>
    private const string Unused = "unused";

    private const int PageBytes = 50_000;

    /// <summary>The memory that writes and removals of the clients can free in one step.</summary>
    private const int Freed = 1_200_000;

    private static readonly DistributedCacheEntryOptions s_halfHour =
        new() { AbsoluteExpirationRelativeToNow = TimeSpan.FromMinutes(30) };

    private readonly RemovedTagRule _tags = new(referee);
    private HashSet<NodeId> _nodesBeforeRound = [];
    private int _pages;
    private int _pagesBeforeRound;
    private int _pagesAtRead;
    private string _ticket = "revoked";
    private bool _isTicketRemoved;

    /// <summary>Gets or sets whether the survivor writes pages.</summary>
    public bool IsCrawling { get; set; }

    /// <summary>Gets whether the entries that the survivor has read last are still in use. That ends with half of the
    /// limit, of which the clients' large values take a part.</summary>
    public bool HasRoomForPage => (_pages - _pagesAtRead) * (PageBytes + RemovedTagRule.OthersBytes) < SmallLimit / 3;

    private IEnumerable<TestHost> Running => referee.Cluster.Hosts.Where(static host => host.IsRunning);

    public async Task FillAsync(IDistributedCache cache)
    {
        while (_pages * PageBytes < LargeLimit)
        {
            await CrawlAsync(cache);
        }
    }

    /// <summary>Fills a cache that may have been lost.</summary>
    public async Task FillAgainAsync(IDistributedCache cache)
    {
        for (int page = 0; page * PageBytes < LargeLimit && BytesOf(referee.Cluster.Hosts[0]) < SmallLimit - PageBytes; page++)
        {
            await CrawlAsync(cache);
        }
    }

    public async Task CrawlAsync(IDistributedCache cache) =>
        await Task.WhenAll(_tags.RemoveOthersAsync(cache), cache.SetAsync($"page-{++_pages}", new byte[PageBytes], s_halfHour));

    public async Task StartRoundAsync(IDistributedCache cache)
    {
        await cache.SetAsync(Used, [1], referee.Choose([s_halfHour, new DistributedCacheEntryOptions()]));
        await cache.SetAsync(Unused, [1], s_halfHour);
        _pagesBeforeRound = _pages;
        _nodesBeforeRound = [.. Running.Select(static host => host.Node.Id)];
    }

    /// <summary>Lets the survivor write pages during some faults. It removes a ticket meanwhile, which all read.</summary>
    /// <param name="survivor">The instance that misses no change, unless there are cuts.</param>
    /// <param name="isCut">Whether there are cuts.</param>
    /// <param name="failAsync">Makes the faults, and waits until all instances serve again.</param>
    public async Task RunStepAsync(TestHost survivor, bool isCut, Func<Task> failAsync)
    {
        IDistributedCache cache = survivor.Get<IDistributedCache>();
        string ticket = $"revoked-{referee.NextNumber()}";
        await cache.SetAsync(ticket, [1], s_halfHour);
        await _tags.FinishFactoryAsync(cache);
        await _tags.RemoveAsync(cache, survivor.Get<TimeProvider>());
        if (isCut)
        {
            _tags.Excuse();
        }

        _ticket = ticket;
        _isTicketRemoved = false;
        long bytes = BytesOf(survivor);
        IsCrawling = true;

        await Task.WhenAll(failAsync(), RemoveAsync(), WatchAsync());

        async Task RemoveAsync()
        {
            await referee.Cluster.DelayAsync(referee.Draw(0, 4));
            await cache.RemoveAsync(ticket);
            _isTicketRemoved = !isCut;
        }

        async Task WatchAsync()
        {
            while (IsCrawling && !isCut)
            {
                await referee.Cluster.DelayAsync(TimeSpan.FromSeconds(0.25));
                if (BytesOf(survivor) < bytes - Freed)
                {
                    referee.Report($"{survivor} has missed no change, but has shrunk from {bytes} to {BytesOf(survivor)} bytes.");
                }
            }
        }
    }

    public void OnSurvivorReads() => _pagesAtRead = _pages;

    /// <summary>Reads the entries that are in use.</summary>
    public async Task ReadAsync(string reader, IDistributedCache cache, bool isCut)
    {
        (string ticket, bool isRemoved) = (_ticket, _isTicketRemoved);
        if (await cache.GetAsync(ticket) is not null && isRemoved && !isCut)
        {
            referee.Report($"{reader} has the entry {ticket}, although it was removed.");
        }

        if (await cache.GetAsync(Used) is null && !isCut)
        {
            referee.Report($"{reader} lacks the entry {Used}, although it was read all the time.");
        }

        await (isCut ? Task.CompletedTask : _tags.ReadAsync(reader, cache));
    }

    /// <summary>Lets the survivor write pages until they have displaced all that nobody has used in this round.</summary>
    public async Task EndRoundAsync()
    {
        IsCrawling = true;
        await referee.Cluster.UntilAsync(() => (_pages - _pagesBeforeRound) * PageBytes > LargeLimit, TimeSpan.FromMinutes(1));
        IsCrawling = false;
        await referee.Cluster.DelayAsync(TimeSpan.FromSeconds(1));
        foreach (TestHost host in Running.Where(host => !MayLackYoungerPages(host)))
        {
            if (await host.Get<IDistributedCache>().GetAsync(Unused) is not null)
            {
                referee.Report($"{host} has the entry {Unused}, although younger pages exceed its limit.");
            }
        }
    }

    /// <summary>Stops all instances while their successors copy, as a platform does that does not wait for
    /// readiness.</summary>
    public async Task DeployAsync(Func<string, Task> startAsync)
    {
        TestHost[] old = [.. Running];
        IDistributedCache cache = referee.Choose(old).Get<IDistributedCache>();
        await cache.RemoveAsync(Used);
        await CrawlAsync(cache);
        Array.ForEach(old, static host => host.UploadLimit = 800_000);

        Task starting = Task.WhenAll(Enumerable.Range(1, referee.Random.Next(1, 3)).Select(i => startAsync($"next{i}")));
        await referee.Cluster.DelayAsync(referee.Draw(0.5, 2));
        await Task.WhenAll(old.Select(StopAsync).Append(starting));
        await referee.Cluster.DelayAsync(TimeSpan.FromSeconds(1));

        foreach (TestHost host in Running)
        {
            if (await host.Get<IDistributedCache>().GetAsync($"page-{_pages}") is null)
            {
                referee.Report($"{host} lacks the newest entry after a deployment.");
            }
        }

        async Task StopAsync(TestHost host)
        {
            await referee.Cluster.DelayAsync(referee.Draw(0, referee.Choose([0.002, 1])));
            await referee.Cluster.StopAsync(host);
        }
    }

    private static long BytesOf(TestHost host) => host.Get<CacheStarter>().Statistics.Bytes;

    /// <summary>An instance that copies while a smaller one does drops what the smaller one has evicted so far. The rest
    /// of its copy then fills that room with older entries, which are valid.</summary>
    private bool MayLackYoungerPages(TestHost host)
    {
        TestHost[] started = [.. Running.Where(one => !_nodesBeforeRound.Contains(one.Node.Id))];
        return started.Contains(host) && BytesOf(host) > SmallLimit && started.Any(one => BytesOf(one) <= SmallLimit);
    }
}
