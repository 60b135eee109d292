using System.Buffers.Binary;
using Microsoft.Extensions.Caching.Distributed;

namespace NodeGroups.Campaign;

/// <summary>Removes tags as HybridCache and FusionCache do in their second level, and holds the rule that a value with a removed
/// tag is either gone, or still has the record of that removal.</summary>
internal sealed class RemovedTagRule(Referee referee)
{
    /// <summary>The memory of the records of one <see cref="RemoveOthersAsync"/>.</summary>
    public const int OthersBytes = 2 * ((2 * TagLength) + 250);

    /// <summary>Long tags fill a cache with few calls.</summary>
    private const int TagLength = 3000;

    private static readonly DistributedCacheEntryOptions s_halfHour =
        new() { AbsoluteExpirationRelativeToNow = TimeSpan.FromMinutes(30) };

    private readonly bool _isFusion = referee.Random.Next(2) == 0;
    private readonly Queue<(string Key, string Record, byte[] Value)> _removed = [];

    /// <summary>Writes a value, and removes its tag.</summary>
    /// <param name="cache">The writer's cache.</param>
    /// <param name="clock">The writer's clock.</param>
    public async Task RemoveAsync(IDistributedCache cache, TimeProvider clock)
    {
        // The format of HybridCache: its mark, the time of creation, an empty key and one tag.
        byte[] value = [3, 1, 0, 0, .. new byte[sizeof(long)], 0, 0, 0, 1, 0, 1, (byte)'t'];
        BinaryPrimitives.WriteInt64LittleEndian(value.AsSpan(4), clock.GetUtcNow().UtcTicks);
        (string key, string record) = ($"{(_isFusion ? "v2:" : "")}tagged-{referee.NextNumber()}", CreateRecordKey());
        await cache.SetAsync(key, value, s_halfHour);
        await cache.SetAsync(record, new byte[sizeof(long)], s_halfHour);
        _removed.Enqueue((key, record, value));
        if (_removed.Count > 2)
        {
            _removed.Dequeue();
        }
    }

    /// <summary>Writes the older value again, as a factory does that was running when its tag was removed.</summary>
    public Task FinishFactoryAsync(IDistributedCache cache) =>
        _removed.TryPeek(out var older) ? cache.SetAsync(older.Key, older.Value, s_halfHour) : Task.CompletedTask;

    public Task RemoveOthersAsync(IDistributedCache cache) => Task.WhenAll(
        cache.SetAsync(CreateRecordKey(), new byte[sizeof(long)], s_halfHour),
        cache.SetAsync(CreateRecordKey(), new byte[sizeof(long)], s_halfHour));

    /// <summary>Demands nothing of the removals so far, as after a cut.</summary>
    public void Excuse() => _removed.Clear();

    public async Task ReadAsync(string reader, IDistributedCache cache)
    {
        foreach ((string key, string record, _) in _removed.ToArray())
        {
            if (await cache.GetAsync(record) is null && await cache.GetAsync(key) is not null)
            {
                referee.Report($"{reader} has the entry {key}, but not the record of its removed tag.");
            }
        }
    }

    private string CreateRecordKey() => $"{(_isFusion ? "v2:__fc:t:" : "__MSFT_HCT__")}{referee.NextNumber()}".PadRight(TagLength, '-');
}
