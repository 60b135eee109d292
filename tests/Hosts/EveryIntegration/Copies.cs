using System.Collections.Concurrent;
using System.Text;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using NodeGroups;
using ZiggyCreatures.Caching.Fusion;

namespace EveryIntegration;

/// <summary>An instance's copies of rows: one in each cache, and one that a subscriber keeps. A row changes once.</summary>
internal sealed class Copies(INode node, HybridCache hybrid, IFusionCache fusion, IOutputCacheStore pages, IDistributedCache sessions)
{
    private const string Old = "old";

    /// <summary>A change is published as a burst that needs receipts, and a large message.</summary>
    private static readonly int[] s_partSizes = [.. Enumerable.Repeat(1000, 30), 100_000];

    /// <summary>No stale entry expires before it is found.</summary>
    private static readonly TimeSpan s_lifetime = TimeSpan.FromHours(1);

    private readonly ConcurrentDictionary<string, int> _receivedParts = [];

    public static Topic<string> Parts { get; } = Topic.Create("parts", Json.Default.String);

    public async Task FillAsync(string row)
    {
        await ReadHybridAsync(row, Old);
        await fusion.SetAsync(row, Old, s_lifetime);
        await pages.SetAsync(row, Encoding.UTF8.GetBytes(Old), [row], s_lifetime, CancellationToken.None);
        await sessions.SetStringAsync(SessionOf(row), Old);
    }

    public async Task ChangeAsync(string row)
    {
        await hybrid.RemoveAsync(row);
        await fusion.RemoveAsync(row);
        await pages.EvictByTagAsync(row, CancellationToken.None);
        await sessions.SetStringAsync(SessionOf(row), "new");
        foreach (int size in s_partSizes)
        {
            await node.All.GossipAsync(Parts, row.PadRight(size));
        }
    }

    public Task ReceiveAsync(string part)
    {
        _receivedParts.AddOrUpdate(part.TrimEnd(), 1, static (_, count) => count + 1);
        return Task.CompletedTask;
    }

    /// <summary>Returns the names of the copies that lack a row's change.</summary>
    public async Task<IEnumerable<string>> FindStaleAsync(string row)
    {
        Dictionary<string, bool> isStale = new()
        {
            ["HybridCache"] = await ReadHybridAsync(row, "new") == Old,
            ["FusionCache"] = (await fusion.TryGetAsync<string>(row)).HasValue,
            ["the output cache"] = await pages.GetAsync(row, CancellationToken.None) is not null,
            ["the distributed cache"] = await sessions.GetStringAsync(SessionOf(row)) != "new",
            ["the subscriber"] = _receivedParts.GetValueOrDefault(row) != s_partSizes.Length,
        };
        return isStale.Where(static copy => copy.Value).Select(static copy => copy.Key);
    }

    /// <summary>HybridCache may use the row's own name in the distributed cache.</summary>
    private static string SessionOf(string row) => $"session:{row}";

    private ValueTask<string> ReadHybridAsync(string row, string current) => hybrid.GetOrCreateAsync(
        row, _ => ValueTask.FromResult(current), new HybridCacheEntryOptions { Expiration = s_lifetime, LocalCacheExpiration = s_lifetime });
}
