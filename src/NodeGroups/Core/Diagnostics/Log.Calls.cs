using Microsoft.Extensions.Logging;

namespace NodeGroups.Runtime;

/// <summary>Log entries about calls: 1300 to 1399.</summary>
internal static partial class CallLog
{
    /// <remarks>A caller that is waiting for the reply gets the error <c>HandlerFailed</c>. The logged exception shows
    /// the cause.</remarks>
    [LoggerMessage(1300, LogLevel.Warning, "The handler of {Method} failed during a call from {Caller}.")]
    public static partial void HandlerFailed(ILogger logger, string method, NodeId caller, Exception exception);

    /// <remarks>The suppressed messages are log events 1300 and 1302.</remarks>
    [LoggerMessage(1301, LogLevel.Warning,
        "Suppressed {Suppressed} similar messages about failed or rejected calls. See the earlier messages for the "
        + "cause.")]
    public static partial void FailuresLeftOut(ILogger logger, long suppressed);

    /// <remarks>See <see href="../docs/security.md#who-can-do-what">who can do what</see>. If the log entry has an
    /// exception, fix the code that threw it, which is <c>Authorize</c>, or a converter, constructor or setter of the
    /// argument.</remarks>
    [LoggerMessage(1302, LogLevel.Warning, "Rejected a call to {Method} from {Caller}: {Problem}")]
    public static partial void Refused(ILogger logger, string method, NodeId caller, string problem, Exception? exception);

    /// <remarks>See <see href="../docs/calls.md#write-handlers">write handlers</see>.</remarks>
    [LoggerMessage(1303, LogLevel.Warning,
        "The handler of {Method} blocked {Threads} thread pool threads for a second, so this node had to wait for a "
        + "free thread. Use await in the handler instead of blocking.")]
    public static partial void HandlerBlocks(ILogger logger, string method, int threads);

    /// <remarks>The call came from <c>GossipCallAsync</c>. Register handlers before the node joins the group, or raise
    /// <c>HandlerQueueLimit</c>.</remarks>
    [LoggerMessage(1304, LogLevel.Warning, "Dropped a call to {Method} from {Origin} in group {Group}: {Problem}")]
    public static partial void Dropped(
        ILogger logger, string method, GroupName group, NodeId origin, string problem);

    /// <remarks>The suppressed messages are log events 1304 and 1306.</remarks>
    [LoggerMessage(1305, LogLevel.Warning,
        "Suppressed {Suppressed} similar messages about dropped calls. See the earlier messages for the cause.")]
    public static partial void DropsLeftOut(ILogger logger, long suppressed);

    /// <remarks>If the handlers spend most of their time computing, make them faster.</remarks>
    [LoggerMessage(1306, LogLevel.Warning,
        "A call to {Method} from {Caller} ended while it was still queued, so its handler never ran. {Running} "
        + "handlers are running, and {Waiting} more calls are queued. If the handlers spend most of their time waiting "
        + "for I/O, raise HandlerConcurrencyLimit.")]
    public static partial void HadNoPlace(ILogger logger, string method, NodeId caller, int running, int waiting);

    /// <remarks>The call fails immediately. See <see href="../docs/reference/limits.md#memory">how a node divides a
    /// small heap</see>.</remarks>
    [LoggerMessage(1307, LogLevel.Warning,
        "Dropped a {Frame} for {Peer}, because this node has no memory left for calls that are waiting to be sent. "
        + "Check whether the peer is slow, make fewer concurrent calls, or give this process more memory.")]
    public static partial void NoMemoryToSend(ILogger logger, string frame, NodeAddress peer);

    [LoggerMessage(1308, LogLevel.Information,
        "The handler of {Method} threw an exception after the call from {Caller} had timed out or was cancelled. "
        + "This is harmless if the exception only reports the cancellation.")]
    public static partial void HandlerFailedLate(ILogger logger, string method, NodeId caller, Exception exception);

    [LoggerMessage(1309, LogLevel.Information,
        "Suppressed {Suppressed} similar messages about handlers that threw after a cancellation.")]
    public static partial void LateFailuresLeftOut(ILogger logger, long suppressed);
}
