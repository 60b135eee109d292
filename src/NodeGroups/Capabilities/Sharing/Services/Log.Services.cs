using Microsoft.Extensions.Logging;

namespace NodeGroups.Runtime;

/// <summary>Log events about the services of groups: 1110 to 1129.</summary>
internal static partial class ServiceLog
{
    [LoggerMessage(1110, LogLevel.Information, "Service {Service} is active for group {Group}.")]
    public static partial void Activated(ILogger logger, string service, GroupName group);

    [LoggerMessage(1111, LogLevel.Information, "Service {Service} was removed from group {Group}.")]
    public static partial void Removed(ILogger logger, string service, GroupName group);

    [LoggerMessage(1112, LogLevel.Warning,
        "Group {Group} requires service {Service}, which this program does not offer. To run the service on this "
        + "node, add it to NodeOptions.Services.")]
    public static partial void Unknown(ILogger logger, string service, GroupName group);

    /// <remarks>The exception has the cause. The node retries with growing pauses, unless the service was changed or
    /// removed meanwhile.</remarks>
    [LoggerMessage(1113, LogLevel.Warning, "The setup of service {Service} for group {Group} failed.")]
    public static partial void ActivationFailed(ILogger logger, string service, GroupName group, Exception exception);

    [LoggerMessage(1114, LogLevel.Warning,
        "An OnRemoved callback of service {Service} in group {Group} failed. The service was removed anyway, so "
        + "its cleanup may be incomplete.")]
    public static partial void RemovalFailed(ILogger logger, string service, GroupName group, Exception exception);

    [LoggerMessage(1115, LogLevel.Debug, "Could not apply the service or schedule {Key} of group {Group}: {Reason}")]
    public static partial void EntryFailed(ILogger logger, string key, GroupName group, string reason);

    [LoggerMessage(1116, LogLevel.Debug,
        "Could not compare the services and schedules of group {Group} with {Member}: {Reason}")]
    public static partial void CompareFailed(ILogger logger, GroupName group, string member, string reason);

    [LoggerMessage(1117, LogLevel.Warning,
        "Fetching the services and schedules of group {Group} is taking a long time, and will continue in the "
        + "background. If some remain missing, check the network and the load of the members.")]
    public static partial void CatchUpSlow(ILogger logger, GroupName group);

    [LoggerMessage(1118, LogLevel.Warning,
        "This node could not adopt the gossip strategy and fan-out that the other members use for group {Group}: "
        + "{Reason}")]
    public static partial void OptionsRefused(ILogger logger, GroupName group, string reason);

    [LoggerMessage(1119, LogLevel.Warning,
        "{Member} could not start the schedule {Key} of group {Group}, and will retry automatically. Error: {Error}")]
    public static partial void MemberRefused(ILogger logger, string member, string key, GroupName group, string error);

    [LoggerMessage(1120, LogLevel.Warning,
        "Service {Service} of group {Group} was removed while its handlers were still running. Make sure that the "
        + "handlers return when their token is cancelled.")]
    public static partial void HandlersGoOn(ILogger logger, string service, GroupName group);

    [LoggerMessage(1121, LogLevel.Information,
        "The setup of service {Service} for group {Group} will be retried in {Pause}.")]
    public static partial void TriedAgain(ILogger logger, string service, GroupName group, TimeSpan pause);

    /// <remarks>Make sure that the setup callback returns when its token is cancelled.</remarks>
    [LoggerMessage(1122, LogLevel.Warning,
        "The setup callback of service {Service} for group {Group} timed out and is still running. The next change "
        + "or retry of the service will wait until the callback returns.")]
    public static partial void SetUpGoesOn(ILogger logger, string service, GroupName group);

    [LoggerMessage(1123, LogLevel.Warning,
        "A cancellation callback of service {Service} in group {Group} threw an exception. Check the callbacks "
        + "that the service registers on its cancellation token.")]
    public static partial void CallbackFailed(ILogger logger, string service, GroupName group, Exception exception);

    [LoggerMessage(1124, LogLevel.Debug, "Ignored {Count} invalid entries of group {Group} from another member.")]
    public static partial void EntriesIgnored(ILogger logger, int count, GroupName group);
}
