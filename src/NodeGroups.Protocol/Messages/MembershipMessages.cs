using System.ComponentModel;

namespace NodeGroups.Protocol;

/// <summary>A message of membership or failure detection. Each may carry member records.</summary>
/// <param name="Updates">Member records, at most <see cref="ProtocolLimits.MembersPerMessage"/>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract record MembershipMessage(IReadOnlyList<Member> Updates) : ProtocolMessage
{
    /// <inheritdoc/>
    public override bool IsMembership => true;
}

/// <summary>Probes a member, which answers with <see cref="Ack"/>.</summary>
/// <param name="Sequence">A number of the sender, which the answer repeats.</param>
/// <param name="Updates">Member records.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Ping(uint Sequence, IReadOnlyList<Member> Updates) : MembershipMessage(Updates);

/// <summary>Answers a <see cref="Ping"/>, or reports that the target of a <see cref="PingRequest"/> has
/// answered.</summary>
/// <param name="Sequence">The number of the ping or ping request.</param>
/// <param name="Updates">Member records.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Ack(uint Sequence, IReadOnlyList<Member> Updates) : MembershipMessage(Updates);

/// <summary>Requests another member to probe a member and report the result.</summary>
/// <param name="Sequence">A number of the sender, which the answer repeats.</param>
/// <param name="Target">The member to probe.</param>
/// <param name="Updates">Member records.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PingRequest(uint Sequence, NodeId Target, IReadOnlyList<Member> Updates)
    : MembershipMessage(Updates);

/// <summary>Reports that the target of a <see cref="PingRequest"/> did not answer.</summary>
/// <param name="Sequence">The number of the ping request.</param>
/// <param name="Refused">Whether the target's address refused or reset a connection.</param>
/// <param name="Updates">Member records.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Nack(uint Sequence, bool Refused, IReadOnlyList<Member> Updates) : MembershipMessage(Updates);

/// <summary>Spreads member records that changed.</summary>
/// <param name="Updates">The records.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record MemberUpdates(IReadOnlyList<Member> Updates) : MembershipMessage(Updates);

/// <summary>Carries all member records of the sender, or a part of them.</summary>
/// <param name="IsRequest">Whether the receiver should answer with its own records.</param>
/// <param name="IsLast">Whether this is the last part.</param>
/// <param name="Updates">The records. The sender's own is in the first part.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Sync(bool IsRequest, bool IsLast, IReadOnlyList<Member> Updates) : MembershipMessage(Updates);

/// <summary>Opens a regular comparison in a large cluster. A receiver with another hash answers with a
/// <see cref="Sync"/>.</summary>
/// <param name="Hash">The hash of the sender's present members.</param>
/// <param name="Members">Their number.</param>
internal sealed record TableHash(ulong Hash, int Members) : ProtocolMessage
{
    /// <inheritdoc/>
    public override bool IsMembership => true;
}

/// <summary>Shows to which cluster the sender belongs. Precedes a ping to the address of a lost member, and follows
/// <see cref="LostMembers"/>.</summary>
/// <param name="Members">The sender, and some present and former members.</param>
/// <param name="Seeds">The sender's address, and those of its first seed nodes.</param>
internal sealed record ClusterSample(IReadOnlyList<NodeId> Members, IReadOnlyList<NodeAddress> Seeds) : ProtocolMessage
{
    /// <inheritdoc/>
    public override bool IsMembership => true;
}

/// <summary>Answers a request to join that has to wait for its admission.</summary>
/// <param name="IsReply">Whether it comes from the waiting node, which shows with it that it can wait.</param>
internal sealed record JoinQueued(bool IsReply) : ProtocolMessage
{
    /// <inheritdoc/>
    public override bool IsMembership => true;
}

/// <summary>Lists dead members that may be running, so that a joining node looks for them, too. Follows the answer to a
/// <see cref="Sync"/>.</summary>
/// <param name="Members">Some of them, at most <see cref="ProtocolLimits.LostMembersPerMessage"/>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LostMembers(IReadOnlyList<LostMember> Members) : ProtocolMessage
{
    /// <inheritdoc/>
    public override bool IsMembership => true;
}

/// <summary>A member that was declared dead because it did not answer, and may be running behind a network
/// partition.</summary>
/// <param name="Address">The address at which it listened.</param>
/// <param name="Age">The time since it was declared dead; sent as seconds.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct LostMember(NodeAddress Address, TimeSpan Age);
