namespace NodeGroups.Protocol;

/// <summary>Detects a saturated link from delays in the transfer of large messages, so that the failure detector waits
/// longer before it declares a member dead.</summary>
/// <remarks>
/// <para>Chunks can saturate a link so suddenly that a suspicion expires before any late answer to a probe reveals the
/// congestion. Late chunks reveal it sooner.</para>
/// <para>A member is late if it stays silent although this node has requested chunks from it. It is also late if it
/// still requests chunks long after this node had the whole payload. A single member may just be slow or frozen, so the
/// link counts as saturated only if two members are late.</para>
/// </remarks>
internal sealed class ChunkDelayDetector
{
    /// <summary>The delay from which chunks are late, in probe intervals. One interval is normal for a stream that
    /// saturates an uplink, and no suspicion expires within two.</summary>
    private const int LateInIntervals = 2;

    /// <summary>How long the evidence counts, in probe intervals. It is short because a partition also stops chunks,
    /// and must still be detected soon.</summary>
    private const int RetentionIntervals = 10;

    private (NodeId Member, MonotonicTime At)? _latest;

    /// <summary>The latest time at which two different members were late.</summary>
    private MonotonicTime? _secondLatest;

    public static bool IsLate(TimeSpan wait, MembershipSettings settings) => wait > LateInIntervals * settings.ProbeInterval;

    /// <summary>Records that chunks from or for a member are late.</summary>
    /// <param name="member">The member.</param>
    /// <param name="lastReceivedAt">When the member last sent something, or else when the wait for it started.</param>
    public void Record(NodeId member, MonotonicTime lastReceivedAt)
    {
        if (_latest is { } other && other.Member != member)
        {
            MonotonicTime both = MonotonicTime.Min(other.At, lastReceivedAt);
            _secondLatest = MonotonicTime.Max(_secondLatest ?? both, both);
        }

        if (_latest is null || lastReceivedAt >= _latest.Value.At)
        {
            _latest = (member, lastReceivedAt);
        }
    }

    public bool IsLinkSaturated(MonotonicTime now, MembershipSettings settings) =>
        now - _secondLatest < RetentionIntervals * settings.ProbeInterval;
}
