using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The few members with which a node of a large group talks regularly: the next and the previous one on each
/// of the first four rings.</summary>
/// <remarks>Nodes with equal views are each other's neighbours. At any size, a join makes up to eight new links, and a
/// death up to four. Probes and gossip use the same rings, and so the same connections.</remarks>
internal static class Neighbours
{
    /// <summary>The largest number of neighbours.</summary>
    public const int Count = 2 * Rings;

    private const int Rings = 4;

    /// <summary>Gets the ring and distance of the member that receives one of several copies. The first eight copies go
    /// to the neighbours, and any four in a row use different rings. Further copies use the other rings, and then
    /// longer distances.</summary>
    /// <param name="hash">Selects the receiver of the first copy.</param>
    /// <param name="copy">The number of the copy, from 0.</param>
    /// <param name="members">The number of members.</param>
    /// <returns>The ring, and the number of positions forward on it.</returns>
    public static (int Ring, int Step) OffsetOf(ulong hash, int copy, int members)
    {
        int direction = ((int)(hash % Count) + copy) % Count;
        int ring = (direction % Rings) + (copy / Count % 2 * Rings);
        int distance = 1 + (copy / (2 * Count));
        return (ring, direction < Rings ? distance : members - distance);
    }

    /// <summary>Finds the neighbours of a node, without sorting the rings.</summary>
    public static NodeId[] Find(NodeId self, IReadOnlyList<Member> members)
    {
        List<NodeId> found = new(Count);
        for (int ring = 0; ring < Rings; ring++)
        {
            ulong own = RingTable.KeyOf(ring, self);
            (NodeId Id, ulong Distance) next = (default, ulong.MaxValue);
            (NodeId Id, ulong Distance) previous = (default, 0);
            for (int i = 0; i < members.Count; i++)
            {
                NodeId id = members[i].Id;
                if (id != self && !id.IsNone)
                {
                    // The subtraction wraps around, as the ring does.
                    ulong distance = RingTable.KeyOf(ring, id) - own;
                    next = distance <= next.Distance ? (id, distance) : next;
                    previous = distance >= previous.Distance ? (id, distance) : previous;
                }
            }

            Add(next.Id);
            Add(previous.Id);
        }

        return [.. found];

        void Add(NodeId id)
        {
            if (!id.IsNone && !found.Contains(id))
            {
                found.Add(id);
            }
        }
    }
}
