namespace NodeGroups.Routing;

/// <summary>The kept keys that have no pin, in the order in which they become idle. Not thread-safe.</summary>
internal sealed class KeptKeys
{
    private readonly SortedSet<HeldKey> _keys = new(Comparer<HeldKey>.Create(static (one, other) =>
        (one.IdleFrom, one.Hash.High, one.Hash.Low).CompareTo((other.IdleFrom, other.Hash.High, other.Hash.Low))));

    public void Add(HeldKey key, TimeSpan now)
    {
        key.IdleFrom = key.IdleFrom > now ? key.IdleFrom : now;
        _keys.Add(key);
    }

    public void Remove(HeldKey key) => _keys.Remove(key);

    /// <returns>The key that has been idle longest; null if none is idle.</returns>
    public HeldKey? TakeOldest(TimeSpan now) =>
        _keys.Min is { } oldest && oldest.IdleFrom <= now && _keys.Remove(oldest) ? oldest : null;

    public HeldKey[] TakeAll()
    {
        HeldKey[] all = [.. _keys];
        _keys.Clear();
        return all;
    }
}
