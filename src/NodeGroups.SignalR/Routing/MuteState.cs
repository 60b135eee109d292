namespace NodeGroups.SignalR;

/// <summary>
/// Whether another SignalR server has asked this server to skip it for (has <em>muted</em>) all groups, users or
/// connections that a message addresses.
/// </summary>
internal enum MuteState
{
    None,

    /// <summary>
    /// The server has not renewed its mute, perhaps because it is slow or unresponsive. It may have a client by now, so
    /// it gets the message, but marked as expendable, so that other messages do not suffer.
    /// </summary>
    Expired,

    Active,
}
