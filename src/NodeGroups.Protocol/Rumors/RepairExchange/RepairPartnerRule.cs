using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Computes the member with which a node compares digests in one round of repair.</summary>
/// <remarks>
/// <para>Nodes with the same latest rumor choose the same ring in each round, so that each node is contacted exactly
/// once.</para>
/// <para>The first eight rounds go to the next member on each of the eight rings. These members are the same for every
/// rumor, so connections to them soon exist. By then nearly all gaps are closed. The next eight rounds go to random
/// connected members, to avoid new connections. Later rounds are rare, and go any distance along a ring.</para>
/// <para>Above 100 members, the first eight rounds go to the <see cref="Neighbours"/>, and later rounds alternate
/// between recently probed peers and neighbours.</para>
/// </remarks>
/// <param name="self">The node that sends the digest.</param>
/// <param name="latest">The latest rumor that the node has published, or received other than by repair; without an
/// origin if there is none.</param>
/// <param name="round">The round's number, which restarts at 0 with each new rumor.</param>
internal readonly struct RepairPartnerRule(NodeId self, in RumorId latest, ulong round)
{
    private const ulong FirstFreeRound = 2 * RingTable.RingCount;

    private readonly ulong _rumor =
        RumorHash.Salt(latest.Origin.IsNone ? self : latest.Origin, latest.Sequence);

    private ulong Hash => DeterministicRandom.Mix(_rumor ^ DeterministicRandom.Mix(round + 1));

    /// <summary>Returns whether the round goes to any connected member, if there is one.</summary>
    /// <remarks>So do all rounds of a node that retains no rumor, and thus has no cycle.</remarks>
    public static bool IsAnyConnected(ulong round, bool isRetaining, int members) => !isRetaining
        || (round >= RingTable.RingCount && (GroupSize.LimitsDials(members) ? round % 2 == 0 : round < FirstFreeRound));

    /// <summary>Gets the partner's ring, and its distance from this node on it.</summary>
    /// <param name="members">The number of members, this node included: at least 2.</param>
    public (int Ring, int Offset) FindRingOffset(int members)
    {
        if (GroupSize.LimitsDials(members))
        {
            return Neighbours.OffsetOf(_rumor + (round < Neighbours.Count ? round : round / 2), copy: 0, members);
        }

        int ring = (int)((_rumor + round) % RingTable.RingCount);
        return (ring, round < FirstFreeRound ? 1 : 1 + (int)(Hash % (ulong)(members - 1)));
    }

    /// <summary>Gets the partner's index for a node that is not a member.</summary>
    /// <param name="members">The number of members.</param>
    public int IndexForOutsider(int members) => (int)(Hash % (ulong)members);
}
