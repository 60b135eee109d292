using NodeGroups.Protocol;
using NodeGroups.Protocol.Membership;

namespace NodeGroups.Gossip;

/// <summary>Chooses the members to which repair sends digests, by the rule of <see cref="RepairPartnerRule"/>, and
/// draws random members for its other messages.</summary>
internal sealed class RepairPartners(GroupPeers peers, GossipNode node, DeterministicRandom random)
{
    private const int Draws = 4;

    private readonly ConnectedPeers _connected = node.Connected;

    /// <summary>Gets whether this node is so new in a large group that probes have connected it with few
    /// neighbours.</summary>
    private bool LacksNeighbours =>
        GroupSize.TalksToNeighbours(peers.View.Members.Count) && !_connected.RecentlyProbed.AreEnough;

    /// <summary>Chooses the partner of a round.</summary>
    /// <param name="latest">The latest rumor that this node received first-hand.</param>
    /// <param name="round">The rounds since then.</param>
    /// <param name="isRetaining">Whether this node retains any rumor.</param>
    /// <returns>The member's index; negative if there is no other member.</returns>
    public int Choose(in RumorId latest, ulong round, bool isRetaining)
    {
        if (RepairPartnerRule.IsAnyConnected(round, isRetaining, peers.View.Members.Count)
            && DrawConnected() is >= 0 and int drawn)
        {
            return drawn;
        }

        GossipMembers members = peers.Members;
        if (members.PeerCount == 0)
        {
            return -1;
        }

        RepairPartnerRule partner = new(peers.Self, latest, round);
        if (members.SelfIndex < 0)
        {
            return partner.IndexForOutsider(members.Count);
        }

        return members.FindOnRing(partner.FindRingOffset(members.Count));
    }

    /// <summary>Draws a responsive member if a partner is slow; negative if the partner is not slow, or none was
    /// found.</summary>
    public int FindSubstitute(int partner)
    {
        if (!IsSlow(partner))
        {
            return -1;
        }

        return DrawSeveral(Draws).Where(member => !IsSlow(member)).DefaultIfEmpty(-1).First();
    }

    /// <summary>Draws the indices of distinct members: connected ones if there are some, and slow ones last.</summary>
    public List<int> DrawSeveral(int count)
    {
        List<int> drawn = [];
        List<int> slow = [];
        NodeId[] any = new NodeId[count];
        int others = DrawUnconnected(any);
        for (int i = 0; i < count + others && drawn.Count < count; i++)
        {
            Add(i < count ? DrawConnected() : peers.Find(any[i - count]));
        }

        drawn.AddRange(slow.Take(count - drawn.Count));
        return drawn;

        void Add(int index)
        {
            if (index >= 0 && !drawn.Contains(index) && !slow.Contains(index))
            {
                (IsSlow(index) ? slow : drawn).Add(index);
            }
        }
    }

    /// <summary>Like <see cref="DrawSeveral"/>, but a new node in a large group prefers fewer members to new
    /// connections. Otherwise many new nodes would dial at once. Use it for requests that can be
    /// repeated.</summary>
    public List<int> DrawWithoutDial(int count)
    {
        List<int> drawn = LacksNeighbours
            ? [.. Enumerable.Range(0, count).Select(_ => DrawConnected()).Where(static index => index >= 0).Distinct()]
            : [];
        return drawn.Count > 0 ? drawn : DrawSeveral(count);
    }

    private bool IsSlow(int member) => node.Membership.IsSlow(peers.Members[member].Id);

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
            destination[i] = members[members.FindOnRing(Neighbours.OffsetOf(first, i, members.Count))].Id;
        }

        return destination.Length;
    }

    private int DrawConnected()
    {
        for (int i = 0; i < Draws && (_connected.Count > 0 || _connected.RecentlyProbed.AreEnough); i++)
        {
            if (peers.Find(_connected.Draw(random)) is >= 0 and int index)
            {
                return index;
            }
        }

        return -1;
    }
}
