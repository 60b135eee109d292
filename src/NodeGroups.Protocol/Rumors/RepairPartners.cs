using NodeGroups.Protocol;
using NodeGroups.Protocol.Membership;

namespace NodeGroups.Gossip;

/// <summary>Chooses the member to compare digests with; <see cref="RepairPartner"/> has the rule.</summary>
internal sealed class RepairPartners(GroupPeers peers, ConnectedPeers connected, DeterministicRandom random)
{
    private const int Draws = 4;

    /// <summary>Chooses the partner of a round.</summary>
    /// <param name="latest">The latest rumor that this node received first-hand.</param>
    /// <param name="round">The rounds since then.</param>
    /// <param name="isRetaining">Whether this node retains any rumor.</param>
    /// <returns>The member's index; negative if there is no other member.</returns>
    public int Choose(in RumorId latest, ulong round, bool isRetaining)
    {
        if (RepairPartner.IsAnyConnected(round, isRetaining) && DrawConnected() is >= 0 and int drawn)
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

        int position = members.Rings.PositionOf(partner.Ring, members.SelfIndex) + partner.Offset(members.Count);
        return members.Rings.MemberAt(partner.Ring, position % members.Count);
    }

    /// <summary>Draws the indices of distinct members, connected ones if there are some.</summary>
    public List<int> DrawSeveral(int count)
    {
        NodeId[] any = new NodeId[count];
        int others = peers.Members.Draw(any, random);
        List<int> drawn = [];
        for (int i = 0; i < count + others && drawn.Count < count; i++)
        {
            int index = i < count ? DrawConnected() : peers.Find(any[i - count]);
            if (index >= 0 && !drawn.Contains(index))
            {
                drawn.Add(index);
            }
        }

        return drawn;
    }

    private int DrawConnected()
    {
        for (int i = 0; i < Draws && connected.Count > 0; i++)
        {
            if (peers.Find(connected.Draw(random)) is >= 0 and int index)
            {
                return index;
            }
        }

        return -1;
    }
}
