using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Warns when a network partition may have cost rumors whose loss no member can report: while no member of the
/// group replies, and when a member has left while it was unreachable.</summary>
/// <remarks>The view shows neither case, because no member is declared dead.</remarks>
internal sealed class PartitionWarnings(GroupScope group)
{
    /// <summary>With fewer unanswered queries, this node may itself have been paused, or not have queried.</summary>
    private const int MissesForSilence = 3;

    private readonly List<(NodeId Member, MonotonicTime At, bool IsQueried)> _departures = [];
    private MonotonicTime _joinedAt;
    private MonotonicTime? _hasOthersSince;
    private MonotonicTime? _warnedAt;

    /// <summary>Records the members that have left.</summary>
    public void OnViewChanged(GroupViewChange change, bool isFirst, MonotonicTime now)
    {
        if (isFirst)
        {
            _joinedAt = now;
            _hasOthersSince = null;
            _warnedAt = null;
            _departures.Clear();
        }

        _hasOthersSince = group.Peers.HasOthers ? _hasOthersSince ?? now : null;

        // In the group "all", a member that forwards a departure has the rumors, too. In a large group, few members are
        // notified directly. And a member that leaves while this node starts may never have known this node.
        if (change.Left.Count > 0 && group.Peers.IsMember && !group.Peers.Group.IsReserved
            && !GroupSize.TalksToNeighbours(change.Current.Members.Count + 1)
            && now - _joinedAt >= group.Node.Settings.Membership.ProbeInterval)
        {
            _departures.AddRange(change.Left
                .Where(member => group.Node.Membership.IsKnown(member.Id))
                .Select(member => (member.Id, now, false)));
        }
    }

    /// <summary>Warns once per retention time while no member replies, and once more when replies resume.</summary>
    /// <param name="misses">The most queries in a row that a witness has missed.</param>
    /// <param name="repliedAt">When a member last replied.</param>
    /// <param name="now">The time.</param>
    public void CheckSilence(int misses, MonotonicTime repliedAt, MonotonicTime now)
    {
        // A member that stands in for a witness is queried once in an idle interval.
        TimeSpan silence = now - MonotonicTime.Max(repliedAt, _hasOthersSince ?? now);
        bool isSilent = misses >= MissesForSilence
            && silence >= group.Settings.Retention && silence / 2 >= group.Settings.IdleRepairInterval;
        if (isSilent && !(now - _warnedAt < group.Settings.Retention))
        {
            _warnedAt = now;
            group.Effects.WarnOfPartition(
                "no other member has responded for at least the retention time (Gossip.Retention)");
        }
        else if (!isSilent && _warnedAt is not null)
        {
            _warnedAt = null;
            group.Effects.WarnOfPartition(
                "other members are responding again, but none did for at least the retention time");
        }
    }

    /// <summary>Warns of members that were out of reach when they left.</summary>
    public void CheckDepartures(PeerLinks links)
    {
        for (int i = _departures.Count - 1; i >= 0; i--)
        {
            (NodeId member, MonotonicTime at, bool isQueried) = _departures[i];
            bool isReached = links.HasReceivedSince(member, at);
            if (!isReached && (!isQueried || links.IsQueryOpen(member)))
            {
                // The member's leave message may be in flight. If it has left only the group, it sends none, but
                // replies to a query.
                links.Query(member);
                _departures[i] = (member, at, true);
                continue;
            }

            _departures.RemoveAt(i);
            if (isReached ? links.HasMissedRecently(member) : links.IsNotifiedBy(member))
            {
                group.Effects.WarnOfPartition($"member {member.ToShortString()} left while it was unreachable");
            }
        }
    }
}
