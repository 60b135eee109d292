namespace NodeGroups.SignalR;

/// <summary>
/// Whether a SignalR server has asked not to be sent messages for (has muted) all route keys of a message.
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
