namespace NodeGroups.SignalR;

/// <summary>What a server has reported about the keys of a message.</summary>
internal enum MuteState
{
    None,

    /// <summary>It has not renewed its mute, as a silent or slow server cannot. It may have a client by now, so it gets
    /// the message, but not at the cost of others.</summary>
    Expired,

    Holds,
}
