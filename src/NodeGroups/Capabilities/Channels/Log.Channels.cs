using Microsoft.Extensions.Logging;

namespace NodeGroups.Runtime;

/// <summary>Log events about channels: 1800 to 1819.</summary>
internal static partial class ChannelLog
{
    /// <remarks>This is also logged a minute after a member crashes. See
    /// <see href="../docs/channels.md#when-something-fails">channels</see>.</remarks>
    [LoggerMessage(1800, LogLevel.Warning,
        "Dropped {Count} messages for {Member} in channel {Channel}, because the member did not acknowledge them. "
        + "Check the member and the connection to it.")]
    public static partial void Dropped(ILogger logger, int count, Member member, string channel);

    [LoggerMessage(1801, LogLevel.Warning,
        "Messages from {Member} in channel {Channel} may be missing, because that member could not reach this node "
        + "for a while. Check the connection to the member.")]
    public static partial void Gap(ILogger logger, Member member, string channel);

    [LoggerMessage(1802, LogLevel.Error,
        "The receiver of channel {Channel} threw an exception while it handled a message or notification for "
        + "member {Member}. The channel will continue.")]
    public static partial void ReceiverFailed(ILogger logger, string channel, Member member, Exception exception);

    [LoggerMessage(1803, LogLevel.Warning,
        "Suppressed {Count} similar messages about channel {Channel}. See the earlier messages for the cause.")]
    public static partial void Suppressed(ILogger logger, long count, string channel);

    /// <remarks>This applies to a channel with a <c>LagLimit</c>, such as the channel of a SignalR hub.</remarks>
    [LoggerMessage(1804, LogLevel.Warning,
        "{Member} fell behind in channel {Channel}, so senders will stop waiting for that member, and it may miss "
        + "messages. Check the member's load and the connection to it.")]
    public static partial void LeftBehind(ILogger logger, Member member, string channel);
}
