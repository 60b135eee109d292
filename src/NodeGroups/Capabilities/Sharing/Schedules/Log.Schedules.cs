using Microsoft.Extensions.Logging;

namespace NodeGroups.Runtime;

/// <summary>Log events about schedules: 1130 to 1139.</summary>
internal static partial class ScheduleLog
{
    /// <remarks>The schedule continues. If the run needs more time, raise <c>ScheduleOptions.RunTimeout</c>.</remarks>
    [LoggerMessage(1130, LogLevel.Warning, "A run of schedule {Schedule} ({Name} in group {Group}) failed: {Error}")]
    public static partial void RunFailed(
        ILogger logger, ScheduleId schedule, string name, GroupName group, string error);

    /// <remarks>The suppressed messages are log event 1130.</remarks>
    [LoggerMessage(1131, LogLevel.Warning,
        "Suppressed {Count} similar messages about failed runs of schedule {Schedule} in group {Group}. See the "
        + "earlier messages for the cause.")]
    public static partial void FailuresLeftOut(ILogger logger, ScheduleId schedule, GroupName group, long count);
}
