namespace NodeGroups.SignalR;

/// <summary>
/// Estimates, in fixed memory, whether another SignalR server has recently sent this server a message for the same
/// group, user or connection. Asking a sender to stop unwanted messages (<see cref="Mute"/>) pays off only if they
/// repeat. Not thread-safe.
/// </summary>
/// <param name="window">The milliseconds within which a second message counts as a repetition.</param>
internal sealed class RepeatFilter(long window)
{
    private const int SlotBits = 14;

    private (uint Hash, uint Time)[]? _slots;

    public bool IsRepeated(NodeId sender, RouteKey key, long now)
    {
        ulong hash = (StableHash.Of(key.Name) + (ulong)key.Kind + sender.Low) * 0x9E3779B97F4A7C15;
        _slots ??= new (uint, uint)[1 << SlotBits];
        ref (uint Hash, uint Time) slot = ref _slots[hash >> (64 - SlotBits)];
        bool isRepeated = slot.Hash == (uint)hash && (uint)now - slot.Time < window;
        slot = ((uint)hash, (uint)now);
        return isRepeated;
    }
}
