using System.Buffers.Binary;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Campaign;

/// <summary>Caches pages, and evicts them by their tags. Without trouble, no instance has an older page when an eviction has
/// returned. At rest none has, with the excuse of <see cref="CacheWorkload"/>.</summary>
internal sealed class OutputCacheWorkload(IServiceProvider services, IOutputCacheStore store) : Workload(services)
{
    private static readonly string[] s_pages = [.. Enumerable.Range(0, 12).Select(static i => $"page-{i}")];

    private List<Eviction> Evictions => Shop.Share(static () => new List<Eviction>());

    public static void AddTo(IHostApplicationBuilder host, Shop _) => host.Services.AddNodeGroupsOutputCache();

    public override async Task ServeAsync()
    {
        string page = Referee.Choose(s_pages);
        if (Referee.Random.Next(3) > 0)
        {
            await store.SetAsync(page, BitConverter.GetBytes(Referee.NextNumber()), [page], TimeSpan.FromDays(1), CancellationToken.None);
            return;
        }

        Eviction eviction = new(Referee.NextNumber(), page, this, Array.FindAll(
            Shop.FindReady<OutputCacheWorkload>(), one => one.Node.All.View.Contains(Node.Id) && Node.All.View.Contains(one.Node.Id)));
        Evictions.Add(eviction);
        await store.EvictByTagAsync(page, CancellationToken.None);
        await CheckAsync(eviction, Ward.HadTrouble ? [] : eviction.Witnesses);
    }

    public override async Task CheckAllAsync()
    {
        OutputCacheWorkload[] ready = Shop.FindReady<OutputCacheWorkload>();
        foreach (Eviction eviction in Evictions.ToArray())
        {
            await CheckAsync(eviction, ready.Contains(eviction.Writer) || !Ward.HadTrouble ? ready : eviction.Witnesses);
        }

        Evictions.Clear();
    }

    private async Task CheckAsync(Eviction eviction, OutputCacheWorkload[] readers)
    {
        foreach (OutputCacheWorkload reader in readers.Intersect(Shop.FindReady<OutputCacheWorkload>()))
        {
            if (await reader.ReadAsync(eviction.Page) is { } page && BinaryPrimitives.ReadInt64LittleEndian(page) < eviction.Number)
            {
                Referee.Report($"{reader.Node.Name} has {eviction.Page} from before its eviction by {eviction.Writer.Node.Name}.");
            }
        }
    }

    private ValueTask<byte[]?> ReadAsync(string page) => store.GetAsync(page, CancellationToken.None);

    /// <summary>Its witnesses are the processes that knew the writer, and that the writer knew.</summary>
    private sealed record Eviction(long Number, string Page, OutputCacheWorkload Writer, OutputCacheWorkload[] Witnesses);
}
