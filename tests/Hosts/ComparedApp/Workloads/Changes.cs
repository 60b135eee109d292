using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Values;

namespace NodeGroups.ComparedApp;

/// <summary>A workload that changes one key with each operation. Two seconds later, one other instance reads that
/// key.</summary>
internal abstract class Changes(ScenarioRun run, Load load) : Workload(run, load)
{
    private const double ReadAfter = 2;

    public sealed override async Task PerformAsync(Instance instance, int number)
    {
        string key = $"key{number}";
        Instance reader = Run.FindInstance(FindTarget(number));
        if (CanRead(reader))
        {
            await CopyAsync(reader, key);
        }

        await ChangeAsync(instance, key);
        _ = CheckAsync(FindTarget(number), key);
    }

    /// <summary>Gives an instance the copy that a change has to remove.</summary>
    protected virtual Task CopyAsync(Instance instance, string key) => Task.CompletedTask;

    protected abstract Task ChangeAsync(Instance instance, string key);

    protected abstract Task<bool> SeesChangeAsync(Instance instance, string key);

    private bool CanRead(Instance reader) => !reader.IsImpaired && reader.RunsThroughout(Run.Now, Run.Now);

    private async Task CheckAsync(int member, string key)
    {
        await Run.DelayAsync(ReadAfter);
        Instance reader = Run.FindInstance(member);
        if (CanRead(reader))
        {
            // A read that fails or never ends stays counted.
            double start = Run.Now;
            Count("stale");
            Count("stale", await SeesChangeAsync(reader, key) ? -1 : 0);
            Run.Measures.AddTime($"{Load.Name}.read", Run.Now - start);
        }
    }
}

internal sealed class ValueChanges(ScenarioRun run, Load load) : Changes(run, load)
{
    /// <summary>The bytes of all values, which stay below the limit of a group.</summary>
    private const int MostBytes = 8 << 20;

    private readonly Dictionary<Instance, ISharedValues<string>> _values = [];

    public override async Task OpenAsync(Instance instance) =>
        _values[instance] = await instance.FindGroup(Load.Group).GetValuesAsync(ValueMap.Create<string>("values"));

    protected override async Task ChangeAsync(Instance instance, string key) => await _values[instance]
        .SetAsync(key, new string('x', Math.Min(Load.Bytes, MostBytes / Load.Schedule.Length / Load.Repeats)));

    protected override Task<bool> SeesChangeAsync(Instance instance, string key) =>
        Task.FromResult(_values[instance].TryGetValue(key, out _));
}

internal sealed class CacheWrites(ScenarioRun run, Load load) : Changes(run, load)
{
    public override void Register(IServiceCollection services, Instance instance) =>
        services.AddNodeGroupsDistributedCache(
            options => options.BytesLimit = Run.HasSmallHeap ? Scenario.SmallHeap / 4 : options.BytesLimit);

    protected override Task ChangeAsync(Instance instance, string key) =>
        instance.Get<IDistributedCache>().SetAsync(key, new byte[Load.Bytes]);

    protected override async Task<bool> SeesChangeAsync(Instance instance, string key) =>
        await instance.Get<IDistributedCache>().GetAsync(key) is not null;
}

internal sealed class HybridRemovals(ScenarioRun run, Load load) : Changes(run, load)
{
    private static readonly HybridCacheEntryOptions s_local =
        new() { Flags = HybridCacheEntryFlags.DisableDistributedCache };

    public override void Register(IServiceCollection services, Instance instance) =>
        services.AddHybridCache().AddNodeGroups();

    protected override Task CopyAsync(Instance instance, string key) => ReadAsync(instance, key, isNew: false);

    protected override async Task ChangeAsync(Instance instance, string key) =>
        await instance.Get<HybridCache>().RemoveAsync(key);

    protected override Task<bool> SeesChangeAsync(Instance instance, string key) =>
        ReadAsync(instance, key, isNew: true);

    private static async Task<bool> ReadAsync(Instance instance, string key, bool isNew) =>
        await instance.Get<HybridCache>().GetOrCreateAsync(key, _ => ValueTask.FromResult(isNew), s_local);
}
