using Microsoft.Extensions.Logging;

namespace NodeGroups.Runtime;

/// <summary>Log lines about calls: 1300 to 1399.</summary>
internal static partial class CallLog
{
    [LoggerMessage(1300, LogLevel.Warning, "The handler of {Method}, called by {Caller}, failed.")]
    public static partial void HandlerFailed(ILogger logger, string method, NodeId caller, Exception exception);

    [LoggerMessage(1301, LogLevel.Warning,
        "{Suppressed} similar messages about failed or refused calls were suppressed. Earlier ones say what to do.")]
    public static partial void FailuresLeftOut(ILogger logger, long suppressed);

    [LoggerMessage(1302, LogLevel.Warning,
        "Refused {Method} to {Caller}. Correct the caller's request, or this node's permissions: {Problem}")]
    public static partial void Refused(ILogger logger, string method, NodeId caller, string problem, Exception? exception);

    [LoggerMessage(
        1303,
        LogLevel.Warning,
        "The handler of {Method} has blocked {Threads} threads for a second, and this node had to wait for one: await "
        + "instead of blocking.")]
    public static partial void HandlerBlocks(ILogger logger, string method, int threads);

    [LoggerMessage(
        1304, LogLevel.Warning, "Dropped an invocation of {Method} from {Origin} in {Group}: {Problem}")]
    public static partial void Dropped(
        ILogger logger, string method, GroupName group, NodeId origin, string problem);

    [LoggerMessage(1305, LogLevel.Warning,
        "{Suppressed} similar messages about dropped invocations were suppressed. Earlier ones say what to do.")]
    public static partial void DropsLeftOut(ILogger logger, long suppressed);

    [LoggerMessage(
        1306,
        LogLevel.Warning,
        "A call of {Method} by {Caller} ended before it found a place: {Running} handlers run, {Waiting} more calls "
        + "wait. If handlers mostly wait, raise HandlerConcurrencyLimit.")]
    public static partial void HadNoPlace(ILogger logger, string method, NodeId caller, int running, int waiting);
}
