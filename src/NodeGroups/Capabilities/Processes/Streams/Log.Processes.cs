using Microsoft.Extensions.Logging;

namespace NodeGroups.Processes;

/// <summary>Log events about child nodes: 1500 to 1599.</summary>
internal static partial class ProcessLog
{
    [LoggerMessage(
        1500,
        LogLevel.Information,
        "Child {Child} ({Id}) started at {Address} as process {ProcessId} in {Milliseconds} ms.")]
    public static partial void Spawned(
        ILogger logger, string child, string id, NodeAddress address, int processId, double milliseconds);

    /// <remarks>Look up the <see href="../docs/reference/programs.md#why-a-child-failed-to-start">failure</see> that
    /// the message names.</remarks>
    [LoggerMessage(1501, LogLevel.Warning, "Child {Child} did not start ({Failure}): {Problem}")]
    public static partial void SpawnFailed(
        ILogger logger, string child, SpawnFailure failure, string problem, Exception? exception);

    [LoggerMessage(1502, LogLevel.Information, "Child {Child} stopped with exit code {ExitCode}.")]
    public static partial void Stopped(ILogger logger, string child, int exitCode);

    [LoggerMessage(1503, LogLevel.Warning,
        "Child {Child} did not shut down in time and was killed. Make sure that its code returns when its token is "
        + "cancelled. If the child needs more time, raise NodeProcessOptions.StopGrace.")]
    public static partial void StopForced(ILogger logger, string child);

    /// <remarks>Look up the child's <see href="../docs/reference/programs.md#the-stand-alone-host">exit
    /// code</see>.</remarks>
    [LoggerMessage(1504, LogLevel.Warning,
        "Child {Child} exited unexpectedly with exit code {ExitCode}. Its last output: {LastWords}")]
    public static partial void Ended(ILogger logger, string child, int exitCode, string lastWords);

    [LoggerMessage(1505, LogLevel.Warning,
        "The NodeProcessOptions.Output callback for child {Child} threw an exception. This is logged once, and "
        + "further exceptions are counted in log event 1515.")]
    public static partial void OutputReceiverFailed(ILogger logger, string child, Exception exception);

    [LoggerMessage(1506, LogLevel.Information, "Shutting down at the request of {Caller}.")]
    public static partial void RemoteStop(ILogger logger, NodeId caller);

    [LoggerMessage(1507, LogLevel.Information,
        "Starting a child with launch profile {Profile} at the request of {Caller}.")]
    public static partial void RemoteSpawn(ILogger logger, string profile, NodeId caller);

    [LoggerMessage(1508, LogLevel.Information,
        "Shutting down after SIGTERM, Ctrl+C, a closed terminal or the end of standard input.")]
    public static partial void HostStops(ILogger logger);

    [LoggerMessage(1510, LogLevel.Information, "[{Child}] {Line}")]
    public static partial void Output(ILogger logger, string child, string line);

    [LoggerMessage(1511, LogLevel.Information, "[{Child}] (stderr) {Line}")]
    public static partial void ErrorOutput(ILogger logger, string child, string line);

    /// <remarks>The child <see href="../docs/processes.md#exceptions-in-a-child">caught an exception</see>, or
    /// suppressed messages about exceptions. Look up the child's log event on this page.</remarks>
    [LoggerMessage(1512, LogLevel.Warning, "Child {Child} logged warning {ChildEvent}: {Text}")]
    public static partial void ChildWarning(
        ILogger logger, string child, int childEvent, string text, Exception? exception);

    /// <remarks>The child <see href="../docs/processes.md#exceptions-in-a-child">caught an exception</see>. Look up
    /// the child's log event on this page.</remarks>
    [LoggerMessage(1513, LogLevel.Error, "Child {Child} logged error {ChildEvent}: {Text}")]
    public static partial void ChildError(
        ILogger logger, string child, int childEvent, string text, Exception? exception);

    [LoggerMessage(1514, LogLevel.Warning,
        "Suppressed {Suppressed} similar messages about exceptions in child {Child}. See the earlier messages for "
        + "the cause.")]
    public static partial void ExceptionsLeftOut(ILogger logger, long suppressed, string child);

    /// <remarks>Log event 1505 has the first exception. The count is logged when the child's output ends.</remarks>
    [LoggerMessage(1515, LogLevel.Warning,
        "Suppressed {Suppressed} similar messages about the output callback of child {Child}. See the earlier "
        + "messages for the cause.")]
    public static partial void OutputFailuresLeftOut(ILogger logger, long suppressed, string child);

    [LoggerMessage(1516, LogLevel.Information, "Child {Child} logged event {ChildEvent}: {Text}")]
    public static partial void ChildInformation(
        ILogger logger, string child, int childEvent, string text, Exception? exception);
}
