using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Tracks the nodes that have requested this group's watermarks before they are in the view. Such a node has
/// joined the group, but its record is still batched or in flight.</summary>
/// <remarks>Rumors are not sent to it meanwhile. Repair would deliver them later, but only from a member that stays. So
/// this node sends its own rumors when the record arrives, and does not leave the group before that.</remarks>
internal sealed class UnlistedJoiners(GroupScope group)
{
    /// <summary>Five times the longest batch. The record may be lost.</summary>
    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(1);

    private List<Joiner>? _joiners;

    /// <summary>Records a request for watermarks.</summary>
    public void OnRequest(NodeId from, MonotonicTime now)
    {
        if (group.Peers.Find(from) >= 0 || !group.Node.Membership.IsPresent(from))
        {
            return;
        }

        _joiners ??= [];
        _joiners.RemoveAll(joiner => joiner.Until <= now);
        ulong published = _joiners.Where(joiner => joiner.Id == from).Select(static joiner => joiner.Published)
            .FirstOrDefault(group.Store.Published);
        _joiners.RemoveAll(joiner => joiner.Id == from);
        _joiners.Add(new Joiner(from, published, now + s_longestWait));
    }

    /// <summary>Returns whether a node that is not in the view yet has missed rumors of this node.</summary>
    public bool AreAwaited(MonotonicTime now) =>
        _joiners?.Exists(joiner => now < joiner.Until && joiner.Published < group.Store.Published) == true;

    /// <summary>Sends this node's missed rumors to the nodes that have entered the view, as if they had requested
    /// them.</summary>
    public void OnViewChanged(GroupRepair repair, MonotonicTime now)
    {
        for (int i = (_joiners?.Count ?? 0) - 1; i >= 0; i--)
        {
            Joiner joiner = _joiners![i];
            int member = group.Peers.Find(joiner.Id);
            if (member < 0)
            {
                continue;
            }

            _joiners.RemoveAt(i);
            if (now < joiner.Until && joiner.Published < group.Store.Published)
            {
                repair.Receive(member, new GossipPull(group.Peers.Group, group.Peers.Self, ListMissed(joiner)), now);
            }
        }
    }

    /// <summary>Lists the newest rumors if one pull cannot hold all, so that the member notices the gap.</summary>
    private ulong[] ListMissed(Joiner joiner)
    {
        ulong last = group.Store.Published;
        int count = (int)Math.Min(last - joiner.Published, ProtocolLimits.SequencesPerPull);
        return [.. Enumerable.Range(0, count).Select(age => last - (ulong)age).Reverse()];
    }

    /// <param name="Id">The joining node.</param>
    /// <param name="Published">The last rumor of this node before the request.</param>
    /// <param name="Until">When this node stops waiting for the record.</param>
    private readonly record struct Joiner(NodeId Id, ulong Published, MonotonicTime Until);
}
