namespace NodeGroups.Routing;

/// <summary>Remembers the holders of recent keys, so that most forwarded requests need no query. It is direct-mapped,
/// so its size is fixed. Thread-safe.</summary>
internal sealed class HolderCache(TimeProvider time, Holders holders)
{
    private const int Slots = 8192;

    /// <summary>A former holder that has become slow would delay a request only to refuse it.</summary>
    private static readonly TimeSpan s_lifetime = TimeSpan.FromSeconds(1);

    private readonly Entry?[] _entries = new Entry?[Slots];

    /// <returns>None if the key is not cached.</returns>
    /// <remarks>A holder that no search can find stays cached, or its keys would wait for a slow owner.</remarks>
    public NodeId Find(KeyHash key, long now) => SlotOf(key) is { } entry && entry.Key == key
        && (time.GetElapsedTime(entry.ConfirmedAt, now) < s_lifetime
            || holders.Protocol!.Searches.AreIgnoredBy(entry.Holder))
            ? entry.Holder
            : NodeId.None;

    /// <param name="key">The key.</param>
    /// <param name="holder">The instance that has accepted a request for the key.</param>
    /// <param name="sentAt">The timestamp at which that request was sent, so that a slow holder is not cached.</param>
    public void Set(KeyHash key, NodeId holder, long sentAt) => SlotOf(key) = new Entry(key, holder, sentAt);

    public void Remove(KeyHash key) => SlotOf(key) = null;

    private ref Entry? SlotOf(KeyHash key) => ref _entries[key.High % Slots];

    private sealed record Entry(KeyHash Key, NodeId Holder, long ConfirmedAt);
}
