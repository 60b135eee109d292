using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Computes from which member this node fetches each stripe (a subset of the chunks) of a large payload. Each
/// stripe has a tree with different forwarders, and all members of a zone compute the same trees from the view and the
/// rumor's id.</summary>
/// <remarks>
/// <para>The trees spread the upload evenly over the members, as in SplitStream (Castro et al., SOSP 2003). The origin
/// uploads one payload, or one per zone, because each zone has its own trees.</para>
/// <para>With up to <see cref="FlatLimit"/> members besides the origin, each member gets one stripe from the origin and
/// sends it to all others (scatter and all-gather). That takes two hops, and each member uploads less than one
/// payload.</para>
/// <para>A larger group has d = 4 stripes. The members other than the origin are ordered by a ring and the rumor's id.
/// The forwarders of stripe s are at the positions s, s + d, s + 2d and so on. The first forwarder gets the stripe from
/// the origin. The other forwarders, then the leaves, are divided evenly among the forwarders as children. A forwarder
/// has d or d + 1 children in one tree and none in the others, so it uploads at most (d + 1) / d payloads.</para>
/// </remarks>
internal static class StripePlan
{
    /// <summary>The number of stripes of a group beyond <see cref="FlatLimit"/>.</summary>
    public const int StripeCount = 4;

    /// <summary>Up to this number of members without the origin, there is a stripe for each.</summary>
    public const int FlatLimit = 16;

    /// <summary>Gets the number of stripes.</summary>
    /// <param name="count">The members without the origin; at least 1.</param>
    public static int StripesFor(int count) => count <= FlatLimit ? count : StripeCount;

    /// <summary>Gets the member that sends each stripe to this node. Chunk i belongs to stripe i modulo their
    /// number.</summary>
    /// <param name="members">The members; this node is one.</param>
    /// <param name="origin">The origin.</param>
    /// <param name="sequence">The rumor's number.</param>
    /// <param name="announcer">The node from which the roots fetch if the origin is not among the members.</param>
    /// <param name="isAbsent">Returns whether a member is silent, so that others replace it as a parent.</param>
    public static Peer[] Compute(
        GossipMembers members,
        NodeId origin,
        ulong sequence,
        in Peer announcer,
        Predicate<NodeId>? isAbsent = null)
    {
        ulong hash = DeterministicRandom.Mix(RumorHash.Salt(origin, sequence));
        int ring = (int)(hash % RingTable.RingCount);
        int originIndex = members.IndexOf(origin);
        int first = originIndex < 0 ? 0 : members.Rings.PositionOf(ring, originIndex) + 1;
        int count = originIndex < 0 ? members.Count : members.Count - 1;
        int turn = (int)((hash >> 8) % (ulong)Math.Max(1, count));
        Peer source = originIndex < 0 ? announcer : members[originIndex];
        if (members.SelfIndex < 0 || count == 0)
        {
            return [source];
        }

        int position = members.Rings.PositionOf(ring, members.SelfIndex);
        int self = Modulo(Modulo(position - first, members.Count) - turn, count);
        Peer[] parents = new Peer[StripesFor(count)];
        for (int stripe = 0; stripe < parents.Length; stripe++)
        {
            int slot = isAbsent is null
                ? ParentOf(self, stripe, parents.Length, count)
                : ParentOf(self, stripe, parents.Length, count, at => isAbsent(MemberAt(at).Id));
            parents[stripe] = slot < 0 ? source : MemberAt(slot);
        }

        return parents;

        Peer MemberAt(int slot) =>
            members[members.Rings.MemberAt(ring, (first + ((slot + turn) % count)) % members.Count)];
    }

    /// <summary>Gets the position of a member's parent in the tree of a stripe; −1 for the origin.</summary>
    internal static int ParentOf(int slot, int stripe, int stripes, int count)
    {
        int inner = ((count - stripe - 1) / stripes) + 1;
        int before = slot <= stripe ? 0 : ((slot - stripe - 1) / stripes) + 1;
        bool isInner = slot >= stripe && (slot - stripe) % stripes == 0;
        if (isInner && before == 0)
        {
            return -1;
        }

        int turn = isInner ? before - 1 : inner - 1 + slot - before;
        return stripe + (stripes * (int)((long)turn * inner / (count - 1)));
    }

    /// <summary>Gets the position of a member's parent while some members are absent. The first child of an absent
    /// parent replaces it, and gets the stripe from the grandparent.</summary>
    internal static int ParentOf(int slot, int stripe, int stripes, int count, Predicate<int> isAbsent)
    {
        int parent = ParentOf(slot, stripe, stripes, count);
        while (parent >= 0 && isAbsent(parent))
        {
            int first = 0;
            while (first < count && (ParentOf(first, stripe, stripes, count) != parent || isAbsent(first)))
            {
                first++;
            }

            if (first < count && first != slot)
            {
                return first;
            }

            parent = ParentOf(parent, stripe, stripes, count);
        }

        return parent;
    }

    private static int Modulo(int value, int bound) => ((value % bound) + bound) % bound;
}
