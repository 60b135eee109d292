namespace NodeGroups;

/// <summary>Determines what happens if a subscription does not keep up.</summary>
public enum SlowReceiverPolicy
{
    /// <summary>The oldest waiting messages are dropped and counted; see <see cref="Rumor{T}.DroppedBefore"/>.
    /// Publishers do not wait.</summary>
    DropOldest = 0,

    /// <summary>When the buffer is three-quarters full, <see cref="IGroup.GossipAsync"/> waits on all members until it
    /// is below that mark again. A reader that advances loses nothing.</summary>
    /// <remarks>Messages already on their way have room beyond the buffer's limits, up to 65,536 of them. After such a
    /// burst, the mark is higher for a while, and publishers continue at half the reader's pace. A reader that takes no
    /// message for <see cref="Protocol.GossipSettings.HoldLimit"/> is ignored until it reads again. A reader that
    /// publishes must do so in another group, or it waits for itself.</remarks>
    HoldPublishers = 1,
}
