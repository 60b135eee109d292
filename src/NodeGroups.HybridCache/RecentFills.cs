namespace NodeGroups.Caching;

/// <summary>Remembers HybridCache's recent writes of factory results to the L2 cache. An invalidation can arrive just
/// after such a write, which is then stale and must be undone. Thread-safe.</summary>
internal sealed class RecentFills
{
    private const int GenerationLimit = 1024;

    private readonly Lock _lock = new();
    private Dictionary<string, FillWrite> _newer = [];
    private Dictionary<string, FillWrite> _older = [];

    public void Add(string key, FillWrite write)
    {
        lock (_lock)
        {
            if (_newer.Count == GenerationLimit)
            {
                _older.Clear();
                (_older, _newer) = (_newer, _older);
            }

            _newer[key] = write;
        }
    }

    /// <summary>Removes and returns a key's write if its factory or the write itself was in flight when a change
    /// started.</summary>
    public FillWrite? TakeStale(string key, long changed)
    {
        lock (_lock)
        {
            Dictionary<string, FillWrite> fills = _newer.ContainsKey(key) ? _newer : _older;
            return fills.TryGetValue(key, out FillWrite? write) && write.Spans(changed) && fills.Remove(key) ? write : null;
        }
    }
}

/// <summary>The time span and fingerprint of one write of a factory result to HybridCache's L2 cache. Times are UTC
/// ticks.</summary>
internal sealed class FillWrite(long factoryStarted, ReadOnlySpan<byte> entry)
{
    private readonly (int Length, int Hash) _fingerprint = FingerprintOf(entry);
    private readonly TaskCompletionSource<long> _end = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task Ended => _end.Task;

    public void End(long now) => _end.SetResult(now);

    public bool Spans(long time) => factoryStarted < time && (!Ended.IsCompleted || time < _end.Task.Result);

    /// <summary>Returns whether stored bytes come from this write. An entry contains its time and random bytes, so two
    /// writes of one value differ.</summary>
    public bool HasWritten(ReadOnlySpan<byte> stored) => FingerprintOf(stored) == _fingerprint;

    private static (int Length, int Hash) FingerprintOf(ReadOnlySpan<byte> entry)
    {
        HashCode hash = default;
        hash.AddBytes(entry);
        return (entry.Length, hash.ToHashCode());
    }
}
