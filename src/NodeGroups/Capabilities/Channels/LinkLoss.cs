namespace NodeGroups.Channels;

/// <summary>Why the other end of a link will not answer.</summary>
internal enum LinkLoss
{
    None,

    /// <summary>It is no member, and has failed.</summary>
    Failed,

    /// <summary>It is no member, and has left or lacks the channel.</summary>
    Closed,

    /// <summary>It was a member.</summary>
    Member,
}
