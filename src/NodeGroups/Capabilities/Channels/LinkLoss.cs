namespace NodeGroups.Channels;

/// <summary>How a channel has lost another node, which decides how the application's receiver is notified.</summary>
internal enum LinkLoss
{
    None,

    /// <summary>The node was not a member of the channel, and has failed.</summary>
    Failed,

    /// <summary>The node was not a member of the channel, and has left or lacks the channel.</summary>
    Closed,

    /// <summary>The node was a member of the channel, and has stopped being one.</summary>
    Member,
}
