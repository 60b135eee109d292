using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// The send window for large payloads. It limits how many of this node's payloads members are fetching at a time,
/// across all groups.
/// </summary>
/// <remarks>
/// The rumor that describes a payload is so small that it crosses any link at once. Without a window, members would
/// fetch so many payloads concurrently that each would time out as stalled on a link of low bandwidth.
/// </remarks>
/// <param name="recentSenders">The peers from which any message has recently arrived.</param>
/// <param name="membership">Tells whether a full link or this process's lag explains a member's silence.</param>
internal sealed class PayloadWindow(RecentPeers recentSenders, IMembership membership)
{
    /// <summary>
    /// Two payloads may always be in flight. The second keeps the link busy while the first completes.
    /// </summary>
    private const int SmallestCount = 2;

    /// <summary>A payload does not wait for payloads that are more than this many times larger.</summary>
    private const int LargerPayloadFactor = 8;

    /// <summary>
    /// The number of groups in which a single member may lag. A member fetches the payloads of one group in order, but
    /// those of different groups concurrently.
    /// </summary>
    private const int FewGroups = 4;

    /// <summary>
    /// The number of payloads by which a single member may lag, so that it does not delay a short burst for the other
    /// members.
    /// </summary>
    private const int LagPayloadsLimit = 32;

    /// <summary>
    /// The payloads that at least two members are fetching. A payload needs several round trips and hops, so the
    /// horizon is longer than that of small rumors.
    /// </summary>
    private readonly Backlog _ofSeveral = new(members: 2, horizon: TimeSpan.FromSeconds(1));
    private readonly Backlog _ofAny = new(members: 1, horizon: Transfer.OriginRetention);
    private readonly RecentPeers _pulling = new(Transfer.OriginRetention);

    /// <summary>The members that have acknowledged a payload within <see cref="MemberWindow.AckTimeout"/>.</summary>
    private readonly RecentPeers _acknowledging = new(MemberWindow.AckTimeout);

    /// <summary>The bytes that the slowest member has completed since the latest payload was published.</summary>
    private long _drained;

    /// <summary>Gets when a member last requested chunks of any payload of this node.</summary>
    public MonotonicTime LastPull { get; private set; }

    /// <summary>
    /// Returns whether another payload may be published. One slow member among others throttles the publisher only if
    /// it lags by so many payloads, or in so many groups, that it would lose some.
    /// </summary>
    public bool HasCapacity(long bytes, MonotonicTime now)
    {
        _ofSeveral.RemoveFetched(now);
        _drained += _ofAny.RemoveFetched(now);

        // As for small rumors, one byte may be sent for every two that drain. Otherwise the publisher would be blocked
        // for minutes after a link's bandwidth has dropped.
        return _drained >= 2 * bytes
            || (_ofSeveral.HasCapacity(bytes) && (_ofAny.HasCapacity(bytes) || IsWithinGrace()));
    }

    /// <summary>Records that a member has requested chunks of any payload of this node.</summary>
    public void OnPull(NodeId member, MonotonicTime now)
    {
        _pulling.Record(member, now);
        LastPull = now;
    }

    /// <summary>Records that a member has acknowledged any payload of this node.</summary>
    public void OnAck(NodeId member, MonotonicTime now) => _acknowledging.Record(member, now);

    /// <summary>
    /// Returns whether a member counts as fetching a payload although no requests for that payload arrive.
    /// </summary>
    /// <remarks>
    /// The payload's description may be queued behind the chunks of earlier payloads, so a request for any payload
    /// counts. The member's requests may be queued behind the chunks that it sends, so any message counts if the member
    /// has recently acknowledged a payload. A full link also explains silence: it delays the requests of a whole site,
    /// and more payloads would only lengthen its queue.
    /// </remarks>
    public bool IsFetching(NodeId member, Transfer transfer, MonotonicTime now) =>
        _pulling.Contains(member, now)
        || (_acknowledging.Contains(member, now) && recentSenders.Contains(member, Transfer.OriginRetention, now))
        || membership.IsSilenceExplained(member, now - transfer.NeededUntil);

    /// <summary>Returns whether a member is still fetching any unacknowledged payload of this node.</summary>
    public bool IsAwaiting(NodeId member, MonotonicTime now) =>
        _ofAny.Payloads.Exists(transfer => transfer.Owner.IsFetchedBy(member, transfer, now));

    public void Add(Transfer transfer)
    {
        _ofSeveral.Payloads.Add(transfer);
        _ofAny.Payloads.Add(transfer);
        _drained = 0;
    }

    /// <summary>Removes a payload that its group has discarded.</summary>
    public void Remove(Transfer transfer)
    {
        _ofSeveral.Payloads.Remove(transfer);
        _ofAny.Payloads.Remove(transfer);
    }

    private bool IsWithinGrace() => _ofAny.Payloads.Count < LagPayloadsLimit && _ofAny.CountGroups() <= FewGroups;

    /// <summary>
    /// The payloads that at least a given number of members are still fetching. Their total size is limited to about
    /// the bytes that were fetched within the horizon, plus a fixed allowance.
    /// </summary>
    private sealed class Backlog(int members, TimeSpan horizon)
    {
        private DecayingByteCount _fetched = new(horizon);

        public List<Transfer> Payloads { get; } = [];

        public int CountGroups() => Payloads.DistinctBy(static transfer => transfer.Owner).Count();

        public bool HasCapacity(long bytes)
        {
            long[] sizes = [.. Payloads.Select(static one => one.Description.TotalBytes).Where(size => size <= LargerPayloadFactor * bytes)];
            return sizes.Length < SmallestCount || sizes.Sum() < _fetched.Sum + MemberWindow.GraceBytes;
        }

        /// <summary>Removes the payloads that too few members are still fetching.</summary>
        /// <returns>The bytes of the removed payloads that any member has acknowledged.</returns>
        public long RemoveFetched(MonotonicTime now)
        {
            long fetched = 0;
            for (int i = Payloads.Count - 1; i >= 0; i--)
            {
                if (!Payloads[i].Owner.IsInFlightTo(members, Payloads[i], now))
                {
                    // A payload that no member has acknowledged is no evidence of throughput.
                    fetched += Payloads[i].AcknowledgedBy is null ? 0 : Payloads[i].Description.TotalBytes;
                    Payloads.RemoveAt(i);
                }
            }

            _fetched.Add(fetched, now - MonotonicTime.Zero);
            return fetched;
        }
    }
}
