namespace NodeGroups.Protocol.Membership;

/// <summary>Chooses the next member to probe, in SWIM's randomized round-robin order: each member once per round,
/// shuffled for every round. In a large cluster, only this node's neighbours are probed in this way.</summary>
internal sealed class ProbeRound(NodeId self, MemberTable table, DeterministicRandom random)
{
    private NodeId[] _members = [];
    private int _next;

    /// <summary>Takes the next neighbour; null when this node is alone.</summary>
    public Member? Next()
    {
        for (int attempt = 0; attempt < 2; attempt++)
        {
            while (_next < _members.Length)
            {
                NodeId id = _members[_next++];
                if (table.NeighboursOf(self).Contains(id))
                {
                    return table.Find(id);
                }
            }

            _next = 0;
            _members = [.. table.NeighboursOf(self)];
            random.Shuffle(_members.AsSpan());
        }

        return null;
    }
}
