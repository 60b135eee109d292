using NodeGroups.Protocol;
using NodeGroups.Protocol.Membership;

namespace NodeGroups.Gossip;

/// <summary>Chooses the member to compare digests with; <see cref="RepairPartner"/> has the rule.</summary>
internal sealed class RepairPartners(GroupPeers peers, ConnectedPeers connected, DeterministicRandom random)
{
    private const int Draws = 4;

    /// <summary>Gets whether this node is so new in a large group that probes have connected it with few
    /// neighbours.</summary>
    private bool LacksNeighbours => GroupSize.TalksToNeighbours(peers.View.Members.Count) && !connected.Near.AreEnough;

    /// <summary>Chooses the partner of a round.</summary>
    /// <param name="latest">The latest rumor that this node received first-hand.</param>
    /// <param name="round">The rounds since then.</param>
    /// <param name="isRetaining">Whether this node retains any rumor.</param>
    /// <returns>The member's index; negative if there is no other member.</returns>
    public int Choose(in RumorId latest, ulong round, bool isRetaining)
    {
        if (RepairPartner.IsAnyConnected(round, isRetaining, peers.View.Members.Count)
            && DrawConnected() is >= 0 and int drawn)
        {
            return drawn;
        }

        GossipMembers members = peers.Members;
        if (members.PeerCount == 0)
        {
            return -1;
        }

        RepairPartner partner = new(peers.Self, latest, round);
        if (members.SelfIndex < 0)
        {
            return partner.IndexForOutsider(members.Count);
        }

        return members.Reach(partner.Place(members.Count));
    }

    /// <summary>Draws the indices of distinct members, connected ones if there are some.</summary>
    public List<int> DrawSeveral(int count)
    {
        List<int> drawn = [];
        NodeId[] any = new NodeId[count];
        int others = DrawUnconnected(any);
        for (int i = 0; i < count + others && drawn.Count < count; i++)
        {
            Add(i < count ? DrawConnected() : peers.Find(any[i - count]));
        }

        return drawn;

        void Add(int index)
        {
            if (index >= 0 && !drawn.Contains(index))
            {
                drawn.Add(index);
            }
        }
    }

    /// <summary>Like <see cref="DrawSeveral"/>, for a question that can be repeated, and so may go to fewer.
    /// Otherwise, many new nodes would all dial at once.</summary>
    public List<int> DrawWithoutDial(int count)
    {
        List<int> drawn = LacksNeighbours
            ? [.. Enumerable.Range(0, count).Select(_ => DrawConnected()).Where(static index => index >= 0).Distinct()]
            : [];
        return drawn.Count > 0 ? drawn : DrawSeveral(count);
    }

    /// <summary>Draws any members, but only neighbours in a large group.</summary>
    private int DrawUnconnected(Span<NodeId> destination)
    {
        GossipMembers members = peers.Members;
        if (!GroupSize.TalksToNeighbours(members.Count) || members.SelfIndex < 0)
        {
            return members.Draw(destination, random);
        }

        ulong first = random.NextUInt64();
        for (int i = 0; i < destination.Length; i++)
        {
            destination[i] = members[members.Reach(Neighbours.WayOf(first, i, members.Count))].Id;
        }

        return destination.Length;
    }

    private int DrawConnected()
    {
        for (int i = 0; i < Draws && (connected.Count > 0 || connected.Near.AreEnough); i++)
        {
            if (peers.Find(connected.Draw(random)) is >= 0 and int index)
            {
                return index;
            }
        }

        return -1;
    }
}
