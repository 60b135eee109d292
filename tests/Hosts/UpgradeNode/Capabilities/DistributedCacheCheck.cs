using System.Text.Json;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.UpgradeHost;

/// <summary>Writes three entries for each peer in each step. That peer keeps one, changes one and removes one. Every
/// node must then have the outcome of all steps, also of those before its start.</summary>
/// <remarks>No read waits, because a write returns only when every instance has it.</remarks>
/// <param name="self">The node's name.</param>
/// <param name="services">The application's services.</param>
/// <param name="sharedFolder">The folder in which all nodes record what the cache must have.</param>
internal sealed class DistributedCacheCheck(string self, IServiceProvider services, string sharedFolder)
    : CapabilityCheck
{
    private const string ServiceKey = "upgrade";

    private readonly IDistributedCache _cache = services.GetRequiredKeyedService<IDistributedCache>(ServiceKey);

    private enum Outcome
    {
        Kept,
        Changed,
        Removed,
    }

    /// <summary>Adds the cache as a keyed service. HybridCache would otherwise take it as its second level, which
    /// <see cref="HybridCacheCheck"/> must not have.</summary>
    public static void AddCache(IServiceCollection services)
    {
        services.AddNodeGroupsDistributedCache();
        ServiceDescriptor added = services.Single(service => service.ServiceType == typeof(IDistributedCache));
        services.Remove(added);
        services.AddKeyedSingleton(
            ServiceKey, (provider, _) => (IDistributedCache)added.ImplementationFactory!(provider));
    }

    protected override async Task PrepareAsync(CheckRequest request, CancellationToken limit)
    {
        foreach (string peer in request.Peers)
        {
            foreach (Outcome outcome in Enum.GetValues<Outcome>())
            {
                await _cache.SetStringAsync(KeyOf(request, self, peer, outcome), self, limit);
            }
        }
    }

    protected override async Task ActAsync(CheckRequest request, CancellationToken limit)
    {
        List<Entry> expected = [];
        foreach (string peer in request.Peers)
        {
            foreach (Outcome outcome in Enum.GetValues<Outcome>())
            {
                Entry written = new(KeyOf(request, peer, self, outcome), Value: peer, Writer: peer);
                await ExpectAsync(written, limit);
                expected.Add(await EditAsync(written, outcome, limit));
            }
        }

        string file = Path.Combine(sharedFolder, $"cache-{request.Step}-{self}.json");
        await File.WriteAllTextAsync(file, JsonSerializer.Serialize(expected), limit);
    }

    protected override async Task VerifyAsync(CheckRequest request, CancellationToken limit)
    {
        foreach (string file in Directory.GetFiles(sharedFolder, "cache-*.json"))
        {
            foreach (Entry entry in JsonSerializer.Deserialize<List<Entry>>(await File.ReadAllTextAsync(file, limit))!)
            {
                await ExpectAsync(entry, limit);
            }
        }
    }

    private static string KeyOf(CheckRequest request, string writer, string editor, Outcome outcome) =>
        $"{request.Step}/{writer}/{editor}/{outcome}";

    private async Task<Entry> EditAsync(Entry entry, Outcome outcome, CancellationToken limit)
    {
        switch (outcome)
        {
            case Outcome.Changed:
                await _cache.SetStringAsync(entry.Key, self, limit);
                return new Entry(entry.Key, Value: self, Writer: self);
            case Outcome.Removed:
                await _cache.RemoveAsync(entry.Key, limit);
                return new Entry(entry.Key, Value: null, Writer: self);
            default:
                return entry;
        }
    }

    private async Task ExpectAsync(Entry entry, CancellationToken limit)
    {
        string? found = await _cache.GetStringAsync(entry.Key, limit);
        if (found == entry.Value)
        {
            Findings.RecordReceived(entry.Writer);
        }
        else
        {
            Findings.RecordProblem($"'{entry.Key}' has {found ?? "no value"} instead of {entry.Value ?? "no value"}.");
        }
    }

    private sealed record Entry(string Key, string? Value, string Writer);
}
