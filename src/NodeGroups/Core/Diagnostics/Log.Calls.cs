using Microsoft.Extensions.Logging;

namespace NodeGroups.Runtime;

/// <summary>Log lines about calls: 1300 to 1399.</summary>
internal static partial class CallLog
{
    /// <remarks>A caller that waits gets the error <c>HandlerFailed</c>. Correct the cause in the exception.</remarks>
    [LoggerMessage(1300, LogLevel.Warning, "The handler of {Method}, called by {Caller}, failed.")]
    public static partial void HandlerFailed(ILogger logger, string method, NodeId caller, Exception exception);

    /// <remarks>Those are the events 1300 and 1302.</remarks>
    [LoggerMessage(1301, LogLevel.Warning,
        "{Suppressed} similar messages about failed or refused calls were suppressed. Earlier ones say what to do.")]
    public static partial void FailuresLeftOut(ILogger logger, long suppressed);

    /// <remarks>See <see href="../docs/security.md#who-can-do-what">who can do what</see>. If the entry has an
    /// exception, correct the code that threw it: <c>Authorize</c>, or a converter, constructor or setter of the
    /// argument.</remarks>
    [LoggerMessage(1302, LogLevel.Warning,
        "Refused {Method} to {Caller}. Correct the caller's request, or this node's permissions: {Problem}")]
    public static partial void Refused(ILogger logger, string method, NodeId caller, string problem, Exception? exception);

    /// <remarks>See <see href="../docs/calls.md#write-handlers">write handlers</see>.</remarks>
    [LoggerMessage(
        1303,
        LogLevel.Warning,
        "The handler of {Method} has blocked {Threads} threads for a second, and this node had to wait for one: await "
        + "instead of blocking.")]
    public static partial void HandlerBlocks(ILogger logger, string method, int threads);

    /// <remarks>The call came from <c>GossipCallAsync</c>. Register handlers before the node joins the group, or raise
    /// <c>HandlerQueueLimit</c>.</remarks>
    [LoggerMessage(
        1304, LogLevel.Warning, "Dropped an invocation of {Method} from {Origin} in {Group}: {Problem}")]
    public static partial void Dropped(
        ILogger logger, string method, GroupName group, NodeId origin, string problem);

    /// <remarks>Those are the events 1304 and 1306.</remarks>
    [LoggerMessage(1305, LogLevel.Warning,
        "{Suppressed} similar messages about dropped invocations were suppressed. Earlier ones say what to do.")]
    public static partial void DropsLeftOut(ILogger logger, long suppressed);

    /// <remarks>Otherwise make them faster.</remarks>
    [LoggerMessage(
        1306,
        LogLevel.Warning,
        "A call of {Method} by {Caller} ended before it found a place: {Running} handlers run, {Waiting} more calls "
        + "wait. If handlers mostly wait, raise HandlerConcurrencyLimit.")]
    public static partial void HadNoPlace(ILogger logger, string method, NodeId caller, int running, int waiting);

    /// <remarks>The call fails at once. See the <see href="../docs/reference/limits.md#memory">shares of a small
    /// heap</see>.</remarks>
    [LoggerMessage(
        1307,
        LogLevel.Warning,
        "Dropped a {Frame} for {Peer}, because this node has no memory left for calls that wait to be sent. Check that "
        + "peer, make fewer calls at once, or give this process more memory.")]
    public static partial void NoMemoryToSend(ILogger logger, string frame, NodeAddress peer);
}
