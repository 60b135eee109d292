namespace NodeGroups.Gossip;

/// <summary>
/// Sends payloads along a tree that all members compute alike, another one for each rumor, and announcements to a few
/// other members.
/// </summary>
/// <remarks>
/// See <see cref="TreePath"/> for the tree. As it differs between rumors, all members take their share of the load. A
/// node announces a rumor to its successors on the next rings; a member that receives an announcement requests the
/// payload once the tree should have brought it. Children of a node that receives a rumor late get an announcement, as
/// most have requested it from others.
/// </remarks>
internal sealed class TreeStrategy(TreeOptions options) : IRunAware
{
    private readonly TreePart _tree = new(options);
    private readonly StreamBlocks _blocks = new();

    public int CountAlike(in RumorHeader first, int count, IGossipContext context) =>
        _tree.CountAlike(first, count, context);

    public void OnRumor(in RumorHeader rumor, IGossipContext context)
    {
        bool isLate = _tree.Complete(rumor, context);
        uint route = rumor.From == context.Self ? _blocks.Add(context) : rumor.Route;
        _tree.Forward(rumor, new TreePass(Children(context), options.AnnouncementRings, route, isLate), context);
    }

    public void OnMessage(NodeId from, in GossipMessage message, IGossipContext context) =>
        _tree.OnMessage(from, message, Children(context), context);

    public void OnRound(IGossipContext context) => _tree.OnRound(options.AnnouncementRings, context);

    public void OnViewChanged(GroupViewChange change, IGossipContext context) => _blocks.OnViewChanged(change);

    /// <summary>Gets the arity. Ignores the loss measured here, since all members must compute the same tree.</summary>
    private int Children(IGossipContext context) => Math.Max(1, options.Arity.For(context.MemberCount));
}
