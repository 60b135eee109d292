using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Simulation.Spread;

/// <summary>
/// The rings (pseudo-random orders of all members) that the nodes of a gossip simulation (<see cref="EngineTrial"/>)
/// share. Each ring is generated on first use.
/// </summary>
/// <remarks>
/// A real node computes its rings from hashes of the IDs. Shuffling is equivalent and faster. When members are removed,
/// the others keep their order.
/// </remarks>
internal sealed class RingOrders(int nodes)
{
    /// <summary>The number of rings that a node has.</summary>
    public const int Count = RingTable.RingCount;

    private readonly int[][] _memberAt = new int[Count][];
    private readonly int[][] _positionOf = new int[Count][];
    private readonly bool[] _isDrawn = new bool[Count];
    private ulong _seed;
    private int _members;

    /// <summary>Starts a trial with all nodes.</summary>
    public void Reset(ulong seed)
    {
        _seed = seed;
        _members = nodes;
        Array.Clear(_isDrawn);
    }

    /// <summary>Removes all nodes whose index is at or above the given count.</summary>
    public void Shrink(int members)
    {
        _members = members;
        for (int ring = 0; ring < Count; ring++)
        {
            if (_isDrawn[ring])
            {
                Compact(ring);
            }
        }
    }

    public int MemberAt(int ring, int position)
    {
        if (!_isDrawn[ring])
        {
            Draw(ring);
        }

        return _memberAt[ring][position];
    }

    public int PositionOf(int ring, int node)
    {
        if (!_isDrawn[ring])
        {
            Draw(ring);
        }

        return _positionOf[ring][node];
    }

    private void Draw(int ring)
    {
        int[] order = _memberAt[ring] ??= new int[nodes];
        _positionOf[ring] ??= new int[nodes];
        RandomState random = new(_seed, (ulong)ring);
        for (int i = 0; i < order.Length; i++)
        {
            int j = (int)random.Below((uint)i + 1);
            order[i] = order[j];
            order[j] = i;
        }

        _isDrawn[ring] = true;
        Compact(ring);
    }

    private void Compact(int ring)
    {
        int[] order = _memberAt[ring];
        int[] positions = _positionOf[ring];
        int kept = 0;
        for (int i = 0; i < order.Length && kept < _members; i++)
        {
            if (order[i] < _members)
            {
                order[kept] = order[i];
                positions[order[kept]] = kept;
                kept++;
            }
        }
    }
}
