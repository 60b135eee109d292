namespace NodeGroups.Delivery;

/// <summary>What a subscription has missed since the previous report; see
/// <see cref="ISubscription{T}.WatchLossAsync"/>. Immutable.</summary>
public sealed record LossReport
{
    /// <summary>Gets how many of the group's messages will never reach this node. Their topics are unknown.</summary>
    public long Lost { get; init; }

    /// <summary>Gets how many messages the subscription dropped for lack of room.</summary>
    public long Dropped { get; init; }

    /// <summary>Gets how many messages could not be deserialized.</summary>
    public long Unreadable { get; init; }

    /// <summary>Gets a value indicating whether messages may be missing that nobody can count.</summary>
    /// <value>True if a member of the group was declared dead, if such a member has returned, if others had declared
    /// this node dead, if no other member has answered for the retention time, if one has left while it was out of
    /// reach, or after an exception on this node's loop, such as an <see cref="OutOfMemoryException"/>. For a
    /// subscriber, it is also true if its node has joined long after the application's start, and when <c>OnLoss</c>
    /// runs again after the messages that were waiting.</value>
    public bool MayHaveLostMore { get; init; }

    /// <summary>Gets a value indicating whether others had declared this node dead, as after a long pause.</summary>
    /// <value>True for that cause of <see cref="MayHaveLostMore"/>, which the group's views do not show.</value>
    public bool WasDeclaredDead { get; init; }
}
