namespace NodeGroups.Routing;

/// <summary>Remembers the holders of recent keys, so that most forwarded requests need no query. It is direct-mapped,
/// so its size is fixed. Thread-safe.</summary>
internal sealed class HolderCache
{
    private const int Slots = 8192;

    private readonly Entry?[] _entries = new Entry?[Slots];

    /// <returns>None if the key is not cached.</returns>
    public NodeId Find(KeyHash key) => SlotOf(key) is { } entry && entry.Key == key ? entry.Holder : NodeId.None;

    public void Set(KeyHash key, NodeId holder) => SlotOf(key) = new Entry(key, holder);

    public void Remove(KeyHash key) => SlotOf(key) = null;

    private ref Entry? SlotOf(KeyHash key) => ref _entries[key.High % Slots];

    private sealed record Entry(KeyHash Key, NodeId Holder);
}
