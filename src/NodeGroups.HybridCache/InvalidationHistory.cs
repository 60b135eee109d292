namespace NodeGroups.Caching;

/// <summary>Numbers the invalidations of a cache, so that a read can tell whether one has overtaken it. A read
/// registers nothing, which keeps hits fast. Thread-safe.</summary>
internal sealed class InvalidationHistory
{
    /// <summary>The tag that all entries of HybridCache have.</summary>
    public const string AllTag = "*";

    private readonly StampTable _keys = new();
    private readonly StampTable _tags = new();
    private long _latest;

    /// <summary>Gets the number of the latest invalidation.</summary>
    public long Latest => Volatile.Read(ref _latest);

    public void RecordKey(string key) => _keys.Raise(key, Interlocked.Increment(ref _latest));

    public void RecordTag(string tag) => _tags.Raise(tag, Interlocked.Increment(ref _latest));

    /// <summary>Returns whether an entry may have been invalidated after the invalidation of a number.</summary>
    public bool IsInvalidatedSince(long number, string key, IEnumerable<string>? tags)
    {
        if (Latest == number)
        {
            return false;
        }

        foreach (string tag in tags ?? [])
        {
            if (tag is not null && _tags.Get(tag) > number)
            {
                return true;
            }
        }

        return _keys.Get(key) > number || _tags.Get(AllTag) > number;
    }
}
