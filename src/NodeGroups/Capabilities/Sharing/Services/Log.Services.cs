using Microsoft.Extensions.Logging;

namespace NodeGroups.Runtime;

/// <summary>Log lines about the services of groups: 1110 to 1129.</summary>
internal static partial class ServiceLog
{
    [LoggerMessage(1110, LogLevel.Information, "Service {Service} is active for group {Group}.")]
    public static partial void Activated(ILogger logger, string service, GroupName group);

    [LoggerMessage(1111, LogLevel.Information, "Service {Service} was removed from group {Group}.")]
    public static partial void Removed(ILogger logger, string service, GroupName group);

    [LoggerMessage(1112, LogLevel.Warning,
        "Group {Group} requires service {Service}, which this program does not offer. To run it here, add it to "
        + "NodeOptions.Services.")]
    public static partial void Unknown(ILogger logger, string service, GroupName group);

    /// <remarks>The node tries again after growing pauses. Correct the cause in the exception.</remarks>
    [LoggerMessage(1113, LogLevel.Warning, "Service {Service} could not be set up for group {Group}.")]
    public static partial void ActivationFailed(ILogger logger, string service, GroupName group, Exception exception);

    [LoggerMessage(1114, LogLevel.Warning,
        "Service {Service} of group {Group} is removed, but its clean-up failed. Correct the clean-up code.")]
    public static partial void RemovalFailed(ILogger logger, string service, GroupName group, Exception exception);

    [LoggerMessage(1115, LogLevel.Debug, "Could not apply {Key} of group {Group} from another member: {Reason}")]
    public static partial void EntryFailed(ILogger logger, string key, GroupName group, string reason);

    [LoggerMessage(1116, LogLevel.Debug, "Could not compare the ledger of group {Group} with {Member}: {Reason}")]
    public static partial void CompareFailed(ILogger logger, GroupName group, string member, string reason);

    [LoggerMessage(1117, LogLevel.Warning,
        "Fetching the services and schedules of group {Group} is slow. It continues in the background. If some are "
        + "missing for long, check the network and the load of the members.")]
    public static partial void CatchUpSlow(ILogger logger, GroupName group);

    [LoggerMessage(1118, LogLevel.Warning,
        "Could not adopt the options of group {Group}. Give all nodes the same strategies: {Reason}")]
    public static partial void OptionsRefused(ILogger logger, GroupName group, string reason);

    [LoggerMessage(1119, LogLevel.Warning,
        "{Member} did not accept {Key} of group {Group}. It tries again by itself; if it has reached a limit, raise "
        + "it: {Error}")]
    public static partial void MemberRefused(ILogger logger, string member, string key, GroupName group, string error);

    [LoggerMessage(1120, LogLevel.Warning,
        "Service {Service} of group {Group} is removed while its handlers run. They should end when their token is "
        + "cancelled.")]
    public static partial void HandlersGoOn(ILogger logger, string service, GroupName group);

    [LoggerMessage(1121, LogLevel.Information, "Service {Service} is set up again for group {Group} in {Pause}.")]
    public static partial void TriedAgain(ILogger logger, string service, GroupName group, TimeSpan pause);

    /// <remarks>Make the function end when its token is cancelled.</remarks>
    [LoggerMessage(
        1122,
        LogLevel.Warning,
        "The set-up of service {Service} for group {Group} exceeds its time limit. Its next change waits.")]
    public static partial void SetUpGoesOn(ILogger logger, string service, GroupName group);

    [LoggerMessage(1123, LogLevel.Warning,
        "A callback for the end of service {Service} of group {Group} failed. Correct the code that the exception "
        + "names.")]
    public static partial void CallbackFailed(ILogger logger, string service, GroupName group, Exception exception);

    [LoggerMessage(1124, LogLevel.Debug, "Ignored {Count} invalid entries of group {Group} from another member.")]
    public static partial void EntriesIgnored(ILogger logger, int count, GroupName group);
}
