namespace NodeGroups.Protocol;

/// <summary>What large payloads show of a full link: members that owe chunks and are silent, and members that still ask for
/// a payload long after this node has had all of it to send.</summary>
/// <remarks>Requests for chunks can fill a link at once. A suspicion would then end before the first late answer to a probe
/// has arrived. A single member may be slow or frozen itself, so it takes two.</remarks>
internal sealed class LateChunks
{
    /// <summary>Chunks take one interval in any stream that saturates an upload, and no suspicion ends within two.</summary>
    private const int LateInIntervals = 2;

    /// <summary>A partition stops chunks, too, and must not take much longer to detect for that.</summary>
    private const int MemoryInIntervals = 10;

    private (NodeId Member, MonotonicTime At)? _latest;

    /// <summary>The latest time that holds for two members.</summary>
    private MonotonicTime? _secondLatest;

    public static bool IsLate(TimeSpan wait, MembershipSettings settings) => wait > LateInIntervals * settings.ProbeInterval;

    /// <summary>Records that chunks from or for a member are late.</summary>
    /// <param name="member">The member.</param>
    /// <param name="heardAt">When it has last been heard, or else when the wait for it began.</param>
    public void Record(NodeId member, MonotonicTime heardAt)
    {
        if (_latest is { } other && other.Member != member)
        {
            MonotonicTime both = MonotonicTime.Min(other.At, heardAt);
            _secondLatest = MonotonicTime.Max(_secondLatest ?? both, both);
        }

        if (_latest is null || heardAt >= _latest.Value.At)
        {
            _latest = (member, heardAt);
        }
    }

    public bool ShowFullLink(MonotonicTime now, MembershipSettings settings) =>
        now - _secondLatest < MemoryInIntervals * settings.ProbeInterval;
}
