namespace NodeGroups.Runtime;

/// <summary>Remembers which members were declared dead in each group, and which groups this node has left, to
/// distinguish a returning member from a new member. Only the node's loop may use it.</summary>
/// <remarks>Most dead members never return. To bound memory, there are two generations of entries, and the older
/// generation is discarded when the newer is full.</remarks>
internal sealed class DeadMembers
{
    private const int GenerationLimit = 16_384;

    private HashSet<(GroupName, NodeId)> _newer = [];
    private HashSet<(GroupName, NodeId)> _older = [];

    /// <summary>Records the change of a view.</summary>
    /// <param name="change">The change.</param>
    /// <param name="self">This node. Its subscriptions outlive its membership.</param>
    /// <returns>The members that have returned after they were declared dead, and this node if it has
    /// returned.</returns>
    public List<Member> Record(GroupViewChange change, NodeId self)
    {
        List<Member> returned = [];
        foreach (Member member in change.Joined)
        {
            if (_newer.Remove((change.Group, member.Id)) | _older.Remove((change.Group, member.Id)))
            {
                returned.Add(member);
            }
        }

        foreach (Member member in change.Failed.Concat(change.Left.Where(member => member.Id == self)))
        {
            if (_newer.Count == GenerationLimit)
            {
                (_older, _newer) = (_newer, []);
            }

            _newer.Add((change.Group, member.Id));
        }

        return returned;
    }
}
