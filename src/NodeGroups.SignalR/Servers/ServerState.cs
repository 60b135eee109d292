namespace NodeGroups.SignalR;

/// <summary>What a hub's channel knows of another node.</summary>
internal enum ServerState
{
    /// <summary>It is in view, and has not yet reported whether it has the channel.</summary>
    Joining,

    /// <summary>It answers, or the channel reports its loss.</summary>
    Member,

    /// <summary>It was declared dead in the last minute, and may only be cut off.</summary>
    Failed,

    /// <summary>It lacks the channel, has left, or failed long ago. It counts as having no connection.</summary>
    Gone,
}
