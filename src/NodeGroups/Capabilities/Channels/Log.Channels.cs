using Microsoft.Extensions.Logging;

namespace NodeGroups.Runtime;

/// <summary>Log lines about channels: 1800 to 1819.</summary>
internal static partial class ChannelLog
{
    /// <remarks>This also follows a minute after a member's crash. See
    /// <see href="../docs/channels.md#when-something-fails">channels</see>.</remarks>
    [LoggerMessage(1800, LogLevel.Warning,
        "Dropped {Count} messages for {Member} in channel {Channel}, which it has not confirmed. Check that member and "
        + "the connection to it.")]
    public static partial void Dropped(ILogger logger, int count, Member member, string channel);

    [LoggerMessage(1801, LogLevel.Warning,
        "Messages from {Member} in channel {Channel} may be missing, because it could not reach this node for a time. "
        + "Check the connection to it.")]
    public static partial void Gap(ILogger logger, Member member, string channel);

    [LoggerMessage(1802, LogLevel.Error,
        "The receiver of channel {Channel} threw for {Member}. Correct the cause in the exception.")]
    public static partial void ReceiverFailed(ILogger logger, string channel, Member member, Exception exception);

    [LoggerMessage(1803, LogLevel.Warning,
        "Left out {Count} log lines about channel {Channel}. Look at the lines before this one.")]
    public static partial void Suppressed(ILogger logger, long count, string channel);

    /// <remarks>This concerns a channel with a <c>LagLimit</c>, such as that of a hub.</remarks>
    [LoggerMessage(1804, LogLevel.Warning,
        "{Member} has fallen behind in channel {Channel}, so senders no longer wait for it. Check that member's load "
        + "and the connection to it.")]
    public static partial void LeftBehind(ILogger logger, Member member, string channel);
}
