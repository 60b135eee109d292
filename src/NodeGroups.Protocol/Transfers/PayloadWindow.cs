using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Limits the large payloads of this node that members still fetch, in all groups together.</summary>
/// <remarks>Their descriptions are so small that they pass any link at once. Members would then fetch more payloads side
/// by side than a thin link carries before each of them counts as stalled.</remarks>
/// <param name="heard">The peers that have sent this node anything lately.</param>
/// <param name="membership">The node's membership.</param>
internal sealed class PayloadWindow(RecentPeers heard, IMembership membership)
{
    /// <summary>The second keeps the link busy while the first ends.</summary>
    private const int SmallestCount = 2;

    /// <summary>A payload does not wait for those that are so many times larger.</summary>
    private const int OtherScale = 8;

    /// <summary>A member fetches the payloads of one group in turn, but those of several groups side by side.</summary>
    private const int FewGroups = 4;

    /// <summary>By how many payloads a single member may lag, so that a short burst reaches the others at their own pace.</summary>
    private const int LongestLag = 32;

    /// <summary>A payload needs several round trips and hops, so its horizon is longer than that of a small rumor.</summary>
    private readonly Backlog _ofSeveral = new(members: 2, horizon: TimeSpan.FromSeconds(1));
    private readonly Backlog _ofAny = new(members: 1, horizon: Transfer.OwnNeededFor);
    private readonly RecentPeers _pulling = new(Transfer.OwnNeededFor);

    /// <summary>The members that have confirmed a payload in the time for which a publisher awaits one that it hears.</summary>
    private readonly RecentPeers _confirming = new(MemberWindow.LongestWait);

    /// <summary>The bytes that the slowest member has completed since the latest payload was published.</summary>
    private long _drained;

    /// <summary>Gets when a member has last asked for any payload of this node.</summary>
    public MonotonicTime LastPull { get; private set; }

    /// <summary>Returns whether a further payload may be published. A single member among others may be sick, and sets the
    /// pace only if it lags by so many payloads, or in so many groups, that it would lose some.</summary>
    public bool HasRoom(long bytes, MonotonicTime now)
    {
        _ofSeveral.RemoveFetched(now);
        _drained += _ofAny.RemoveFetched(now);

        // As for small rumors, one byte passes for two that drain. After a link has narrowed, the publisher would stand for minutes.
        return _drained >= 2 * bytes || (_ofSeveral.HasRoom(bytes) && (_ofAny.HasRoom(bytes) || IsWithinGrace()));
    }

    /// <summary>Records that a member has asked for any payload of this node.</summary>
    public void OnPull(NodeId member, MonotonicTime now)
    {
        _pulling.Mark(member, now);
        LastPull = now;
    }

    /// <summary>Records that a member has confirmed any payload of this node.</summary>
    public void OnReceipt(NodeId member, MonotonicTime now) => _confirming.Mark(member, now);

    /// <summary>Returns whether a member still fetches a payload for which nobody asks. It may not have asked for it yet,
    /// because the description stands behind chunks. Its requests may stand behind its own chunks, too, so one that sends
    /// receipts only has to be heard. A full link delays the requests of a whole site, and further payloads would only
    /// lengthen its queue.</summary>
    public bool IsFetching(NodeId member, Transfer transfer, MonotonicTime now) =>
        _pulling.Contains(member, now)
        || (_confirming.Contains(member, now) && heard.Contains(member, Transfer.OwnNeededFor, now))
        || membership.IsSilenceExplained(member, now - transfer.NeededUntil);

    /// <summary>Returns whether a member is at work on a payload of this node that it has not confirmed.</summary>
    public bool IsAwaiting(NodeId member, MonotonicTime now) =>
        _ofAny.Payloads.Exists(transfer => transfer.Owner.IsFetchedBy(member, transfer, now));

    public void Add(Transfer transfer)
    {
        _ofSeveral.Payloads.Add(transfer);
        _ofAny.Payloads.Add(transfer);
        _drained = 0;
    }

    /// <summary>Releases a payload that its group forgets.</summary>
    public void Remove(Transfer transfer)
    {
        _ofSeveral.Payloads.Remove(transfer);
        _ofAny.Payloads.Remove(transfer);
    }

    private bool IsWithinGrace() => _ofAny.Payloads.Count < LongestLag && _ofAny.CountGroups() <= FewGroups;

    /// <summary>The payloads that a number of members still fetch. They may be as large as those that were fetched
    /// within a horizon.</summary>
    private sealed class Backlog(int members, TimeSpan horizon)
    {
        private RecentBytes _fetched = new(horizon);

        public List<Transfer> Payloads { get; } = [];

        public int CountGroups() => Payloads.DistinctBy(static transfer => transfer.Owner).Count();

        public bool HasRoom(long bytes)
        {
            long[] sizes = [.. Payloads.Select(static one => one.Description.TotalBytes).Where(size => size <= OtherScale * bytes)];
            return sizes.Length < SmallestCount || sizes.Sum() < _fetched.Sum + MemberWindow.GraceBytes;
        }

        /// <returns>The bytes of the removed payloads that members have confirmed.</returns>
        public long RemoveFetched(MonotonicTime now)
        {
            long fetched = 0;
            for (int i = Payloads.Count - 1; i >= 0; i--)
            {
                if (!Payloads[i].Owner.IsUnderwayTo(members, Payloads[i], now))
                {
                    // A payload for which all members were passed over proves no rate.
                    fetched += Payloads[i].ConfirmedBy is null ? 0 : Payloads[i].Description.TotalBytes;
                    Payloads.RemoveAt(i);
                }
            }

            _fetched.Add(fetched, now - MonotonicTime.Zero);
            return fetched;
        }
    }
}
