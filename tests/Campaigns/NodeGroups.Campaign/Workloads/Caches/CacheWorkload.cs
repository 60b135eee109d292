using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Caching;

namespace NodeGroups.Campaign;

/// <summary>Fills a cache with slow factories, and changes the data behind it. At rest, no cache has a value from before a
/// change.</summary>
/// <remarks>One change is excused, as in the manual: that of a process which was not in the reader's view because of an
/// incident, and has ended since. The reader cannot know of it.</remarks>
internal abstract class CacheWorkload(IServiceProvider services, ICheckedCache cache) : Workload(services)
{
    private const int Keys = 36;
    private const int Tags = 12;

    private static readonly string[] s_keys = [.. Enumerable.Range(0, Keys).Select(static i => $"key-{i}")];
    private static readonly string[] s_tags = [.. Enumerable.Range(0, Tags).Select(static i => $"tag-{i}")];

    /// <summary>Gets whether a <c>Set</c> invalidates the other instances' entries.</summary>
    protected abstract bool SpreadsSets { get; }

    private List<Change> Changes => Shop.Share(static () => new List<Change>());

    private ICheckedCache Cache => cache;

    private IEnumerable<CacheWorkload> Peers => Shop.FindReady<CacheWorkload>().Where(one => one.GetType() == GetType());

    public override Task ServeAsync()
    {
        // The factories of all processes wait at different times, so changes overtake some of them.
        _ = FillAsync(Referee.Random.Next(3), Task.Delay(Referee.Draw(0, 3), Clock));
        return ChangeAsync(Referee.Random.Next(Keys));
    }

    public override Task CheckAllAsync()
    {
        CacheWorkload[] ready = [.. Peers];
        IEnumerable<string> stale =
            from change in Changes
            from reader in ready
            where change.Writer.GetType() == GetType()
            where change.Witnesses.Contains(reader) || ready.Contains(change.Writer) || !Ward.HadTrouble
            from key in change.Keys
            where reader.Cache.Peek(key) < change.Number
            select $"On {reader.Node.Name}, {cache.GetType().Name} has {key} from before its change "
                + $"by {change.Writer.Node.Name} at {change.Time}.";
        if (stale.FirstOrDefault() is { } violation)
        {
            Referee.Report(violation);
        }

        // An excused value would otherwise look like the fault of a later round.
        Changes.RemoveAll(change => change.Writer.GetType() == GetType());
        return Task.CompletedTask;
    }

    /// <summary>Fills a third of the missing entries.</summary>
    private Task FillAsync(int third, Task query) => Task.WhenAll(
        from number in Enumerable.Range(0, Keys)
        where number % 3 == third && cache.Peek(s_keys[number]) is null
        select cache.FillAsync(s_keys[number], s_tags[number % Tags], async () =>
        {
            long value = Referee.NextNumber();
            await query;
            return value;
        }));

    private Task ChangeAsync(int number)
    {
        (string key, string tag) = (s_keys[number], s_tags[number % Tags]);
        int kind = Referee.Random.Next(200);
        string[] changed = kind switch
        {
            0 => s_keys,
            < 50 => [.. s_keys.Where((_, other) => other % Tags == number % Tags)],
            _ => [key],
        };
        Changes.Add(new Change(Referee.NextNumber(), changed, this, Now, [.. Peers.Where(one => one.Node.All.View.Contains(Node.Id))]));
        return kind switch
        {
            0 => cache.ClearAsync(),
            < 50 => cache.RemoveByTagAsync(tag),
            < 100 when SpreadsSets => cache.SetAsync(key, tag, Referee.NextNumber()),
            _ => cache.RemoveAsync(key),
        };
    }

    /// <summary>A change of the database. Its witnesses are the processes that had the writer in their view.</summary>
    private sealed record Change(long Number, string[] Keys, CacheWorkload Writer, TimeSpan Time, CacheWorkload[] Witnesses);
}

internal sealed class HybridCacheWorkload(IServiceProvider services, CheckedHybridCache cache) : CacheWorkload(services, cache)
{
    protected override bool SpreadsSets => true;

    public static void AddTo(IHostApplicationBuilder host, Shop _) => CheckedHybridCache.AddTo(host.Services);
}

internal sealed class FusionCacheWorkload(IServiceProvider services, CheckedFusionCache cache, NodeGroupsBackplaneOptions options)
    : CacheWorkload(services, cache)
{
    protected override bool SpreadsSets => options.InvalidateOnSet;

    public static void AddTo(IHostApplicationBuilder host, Shop shop) => host.Services.AddSingleton<CheckedFusionCache>()
        .AddSingleton(new NodeGroupsBackplaneOptions { InvalidateOnSet = shop.Referee.Cluster.Seed % 4 == 0 });
}
