namespace NodeGroups.Protocol;

/// <summary>Compares a node ID with members or peers, for a binary search in a list that is sorted by ID.</summary>
internal readonly struct NodeIdOrder(NodeId id) : IComparable<Member>, IComparable<Peer>
{
    public int CompareTo(Member? other) => id.CompareTo(other!.Id);

    public int CompareTo(Peer other) => id.CompareTo(other.Id);
}
