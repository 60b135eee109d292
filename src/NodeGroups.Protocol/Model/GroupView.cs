using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>The members of a group as one node sees them at one moment. Immutable.</summary>
/// <remarks>Members are alive or suspect. This node is among them if it belongs to the group.</remarks>
/// <param name="group">The group.</param>
/// <param name="version">The version, which must be greater than that of every earlier view of this group on this
/// node.</param>
/// <param name="members">The members, ordered by ID. Do not change the array afterwards.</param>
/// <exception cref="ArgumentNullException"><paramref name="members"/> is null.</exception>
public sealed class GroupView(GroupName group, ulong version, Member[] members)
{
    private readonly Member[] _members = members ?? throw new ArgumentNullException(nameof(members));

    /// <summary>Gets the group.</summary>
    public GroupName Group { get; } = group;

    /// <summary>Gets the version of the view, which increases with each change of the group on this node.</summary>
    public ulong Version { get; } = version;

    /// <summary>Gets the members, ordered by ID.</summary>
    public IReadOnlyList<Member> Members => _members;

    /// <summary>Gets a value indicating whether the group is a list of addresses, and not a live group.</summary>
    internal bool IsDefined { get; init; }

    /// <summary>Gets the members that run the group's jobs.</summary>
    internal GroupView Workers => field ??= OwnerRule.FindWorkers(this);

    /// <summary>Gets the members that count toward the minimum of the group's jobs.</summary>
    internal GroupView Candidates => field ??= OwnerRule.FindCandidates(this);

    /// <summary>Gets the members among which keys are divided.</summary>
    internal GroupView Owners => field ??= OwnerRule.FindOwners(this);

    /// <summary>Gets the members as a span, ordered by ID. A span is faster to iterate over than
    /// <see cref="Members"/>.</summary>
    /// <returns>The members.</returns>
    public ReadOnlySpan<Member> AsSpan() => _members;

    /// <summary>Returns whether a node is in the view.</summary>
    /// <param name="id">The node.</param>
    /// <returns>True if it is a member.</returns>
    public bool Contains(NodeId id) => IndexOf(id) >= 0;

    /// <summary>Finds the index of a node in <see cref="Members"/>.</summary>
    /// <param name="id">The node.</param>
    /// <returns>The index, or a negative number if the node is not in the view.</returns>
    public int IndexOf(NodeId id) => _members.AsSpan().BinarySearch(new NodeIdOrder(id));

    /// <summary>Finds a node in the view.</summary>
    /// <param name="id">The node.</param>
    /// <returns>The member, or null.</returns>
    public Member? Find(NodeId id) => IndexOf(id) is >= 0 and int index ? _members[index] : null;

    /// <summary>Returns the group, version and number of members as a string.</summary>
    /// <returns>For example <c>orders v7 (3 members)</c>.</returns>
    public override string ToString() => $"{Group} v{Version} ({_members.Length} members)";
}
