namespace NodeGroups.Delivery;

/// <summary>Describes the messages that a subscription has missed since the previous report; see
/// <see cref="ISubscription{T}.WatchLossAsync"/>. Immutable.</summary>
public sealed record LossReport
{
    /// <summary>Gets how many of the group's messages will never reach this node. Their topics are unknown.</summary>
    public long Lost { get; init; }

    /// <summary>Gets how many messages the subscription dropped because its buffer was full.</summary>
    public long Dropped { get; init; }

    /// <summary>Gets how many messages could not be deserialized.</summary>
    public long Unreadable { get; init; }

    /// <summary>Gets a value indicating whether additional messages may be missing that could not be counted.</summary>
    /// <value>True if a member of the group was declared dead, returned after being declared dead, or left while it was
    /// unreachable. Also true if other members declared this node dead, if no other member responded for the retention
    /// time, or after an exception on this node's loop, such as an <see cref="OutOfMemoryException"/>. For a
    /// subscriber, it is also true if its node joined long after the application started, and when <c>OnLoss</c> runs
    /// again after the queued messages.</value>
    public bool MayHaveLostMore { get; init; }

    /// <summary>Gets a value indicating whether other members declared this node dead, for example after a long
    /// pause.</summary>
    /// <value>True if this is a cause of <see cref="MayHaveLostMore"/>. The group's views do not show this
    /// event.</value>
    public bool WasDeclaredDead { get; init; }
}
