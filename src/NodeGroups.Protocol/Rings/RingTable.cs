using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The rings of one group view. A ring is a pseudo-random order of the members that depends only on their ids,
/// so that all nodes agree on it. Each ring is computed on first use.</summary>
internal sealed class RingTable(Peer[] members)
{
    /// <summary>The number of rings.</summary>
    public const int RingCount = 8;

    private readonly int[]?[] _memberAt = new int[]?[RingCount];
    private readonly int[]?[] _positionOf = new int[]?[RingCount];

    /// <summary>Gets the index of the member at a position.</summary>
    public int MemberAt(int ring, int position) => (_memberAt[ring] ?? Compute(ring))[position];

    /// <summary>Gets the position of the member with an index.</summary>
    public int PositionOf(int ring, int member)
    {
        if (_positionOf[ring] is null)
        {
            Compute(ring);
        }

        return _positionOf[ring]![member];
    }

    /// <summary>Gets the number by which a ring orders a member.</summary>
    public static ulong KeyOf(int ring, NodeId id)
    {
        ulong salt = DeterministicRandom.Mix((ulong)ring + 0x9E3779B97F4A7C15UL);
        ulong mixed = DeterministicRandom.Mix(id.High ^ DeterministicRandom.Mix(id.Low + salt));
        return DeterministicRandom.Mix(salt ^ mixed);
    }

    private int[] Compute(int ring)
    {
        ulong[] keys = new ulong[members.Length];
        int[] order = new int[members.Length];
        for (int i = 0; i < order.Length; i++)
        {
            keys[i] = KeyOf(ring, members[i].Id);
            order[i] = i;
        }

        Array.Sort(keys, order);
        int[] positions = new int[order.Length];
        for (int i = 0; i < order.Length; i++)
        {
            positions[order[i]] = i;
        }

        _memberAt[ring] = order;
        _positionOf[ring] = positions;
        return order;
    }
}
