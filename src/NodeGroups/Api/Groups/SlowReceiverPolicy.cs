namespace NodeGroups;

/// <summary>Determines what happens if a subscription does not keep up.</summary>
public enum SlowReceiverPolicy
{
    /// <summary>The oldest waiting messages are dropped and counted; see <see cref="Rumor{T}.DroppedBefore"/>.
    /// Publishers do not wait.</summary>
    DropOldest = 0,

    /// <summary>Publishers wait for a slow subscriber, so a subscriber that keeps making progress loses no messages.
    /// While a subscription's buffer is at least three-quarters full, <see cref="IGroup.GossipAsync"/> waits on every
    /// member.</summary>
    /// <remarks>Up to 65,536 messages that are already in transit can exceed the buffer's limits. After such a burst,
    /// the threshold is higher for a while, and publishers continue at half the subscriber's pace. If a subscriber
    /// takes no message for <see cref="Protocol.GossipSettings.HoldLimit"/>, publishers ignore it until it resumes. A
    /// subscriber must not publish in the same group, because it would wait for itself.</remarks>
    HoldPublishers = 1,
}
