using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Holds this node's current view of one group for gossip, and remembers which members were declared
/// dead.</summary>
internal sealed class GroupPeers(GroupName group, NodeId self)
{
    private const int FailedLimit = 4096;

    private readonly HashSet<NodeId> _failed = [];
    private GossipMembers? _members;
    private GossipMembers? _former;

    public GroupName Group => group;

    public NodeId Self => self;

    public GroupView View { get; private set; } = new(group, 0, []);

    /// <summary>Gets a value indicating whether this node is a member.</summary>
    public bool IsMember { get; private set; }

    /// <summary>Gets a value indicating whether the view contains another node.</summary>
    public bool HasOthers => View.Members.Count > (IsMember ? 1 : 0);

    /// <summary>Gets the members that can be addressed. The table is built when it is first used after a change of the
    /// view.</summary>
    public GossipMembers Members
    {
        get
        {
            if (_members is null)
            {
                _members = new GossipMembers(View, self, _former);
                _former = null;
            }

            return _members;
        }
    }

    /// <summary>Returns the index of another member; negative for this node or a non-member.</summary>
    public int Find(NodeId peer) => peer == self ? -1 : Members.IndexOf(peer);

    /// <summary>Returns whether a node was a member that was declared dead. It may only have been
    /// partitioned.</summary>
    public bool HasFailed(NodeId node) => _failed.Contains(node);

    /// <summary>Remembers members that were declared dead, up to a limit.</summary>
    public void AddFailed(IReadOnlyList<Member> members)
    {
        if (_failed.Count > FailedLimit)
        {
            _failed.Clear();
        }

        foreach (Member member in members)
        {
            _failed.Add(member.Id);
        }
    }

    /// <summary>Replaces the view. Members keep the strategy's state.</summary>
    public void SetView(GroupView view)
    {
        View = view;
        IsMember = view.Contains(self);
        _former = _members ?? _former;
        _members = null;
    }

    /// <summary>Discards the strategy's state of each member.</summary>
    /// <remarks>The state of flow control stays. Otherwise the bytes in flight would never leave the members' send
    /// windows.</remarks>
    public void ClearStates() => (_members ?? _former)?.ClearStates();

    /// <summary>Discards everything that is known of each member, when the group ends on this node.</summary>
    public void Clear()
    {
        _members = null;
        _former = null;
    }
}
