namespace NodeGroups.Caching;

/// <summary>The last writes of fills to the second level. The notice of a change can arrive just after the write of a
/// fill that the change has outdated. Thread-safe.</summary>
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

    /// <summary>Removes and returns the fill of a key that was under way when a change began, if there is one.</summary>
    public FillWrite? TakeOvertaken(string key, long changed)
    {
        lock (_lock)
        {
            Dictionary<string, FillWrite> fills = _newer.ContainsKey(key) ? _newer : _older;
            return fills.TryGetValue(key, out FillWrite? write) && write.Spans(changed) && fills.Remove(key) ? write : null;
        }
    }
}

/// <summary>One write of a fill. Times are ticks of UTC.</summary>
internal sealed class FillWrite(long factoryStarted, ReadOnlySpan<byte> entry)
{
    private readonly (int Length, int Hash) _fingerprint = FingerprintOf(entry);
    private readonly TaskCompletionSource<long> _end = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task Ended => _end.Task;

    public void End(long now) => _end.SetResult(now);

    public bool Spans(long time) => factoryStarted < time && (!Ended.IsCompleted || time < _end.Task.Result);

    /// <summary>An entry has its time and random bytes in it, so two writes of one value differ.</summary>
    public bool HasWritten(ReadOnlySpan<byte> stored) => FingerprintOf(stored) == _fingerprint;

    private static (int Length, int Hash) FingerprintOf(ReadOnlySpan<byte> entry)
    {
        HashCode hash = default;
        hash.AddBytes(entry);
        return (entry.Length, hash.ToHashCode());
    }
}
