using System.Diagnostics.Metrics;
using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace NodeGroups.Cron;

/// <summary>The metric and the log entries of one cron job.</summary>
internal sealed partial class CronDiagnostics(string job, INode node, IServiceProvider services)
{
    private readonly ILogger _logger =
        services.GetService<ILoggerFactory>()?.CreateLogger("NodeGroups.Cron") ?? NullLogger.Instance;

    private readonly Counter<long>? _runs = services.GetService<IMeterFactory>()?.Create(NodeGroupsTelemetry.SourceName)
        .CreateCounter<long>(
            "nodegroups.cron.runs",
            "{run}",
            "The runs of a cron job that have ended on this instance, tagged by outcome: `completed`, `failed` or "
            + "`interrupted`.");

    private DateTimeOffset? _announced;

    public void OnWaiting(DateTimeOffset? next)
    {
        if (next is { } time && time != _announced)
        {
            _announced = time;
            LogNextRun(_logger, job, new Time(time));
        }
    }

    public void OnPausing(DateTimeOffset due, int crashes) => LogPausing(_logger, job, new Time(due), crashes);

    public void OnAbandoned(DateTimeOffset due, int crashes)
    {
        Count("failed");
        LogAbandoned(_logger, job, new Time(due), crashes);
    }

    public void OnStarting(DateTimeOffset due) => LogRunStarting(_logger, job, new Time(due));

    public void OnEnded(DateTimeOffset due, Exception? failure)
    {
        Count(failure is null ? "completed" : "failed");
        if (failure is not null)
        {
            LogRunFailed(_logger, job, new Time(due), failure);
        }
    }

    public void OnInterrupted(DateTimeOffset due, Exception? failure)
    {
        Count("interrupted");
        LogRunInterrupted(_logger, job, new Time(due), failure is OperationCanceledException ? null : failure);
    }

    [LoggerMessage(1780, LogLevel.Information, "The next run of the cron job {Job} is due at {Due}.")]
    private static partial void LogNextRun(ILogger logger, string job, Time due);

    [LoggerMessage(1781, LogLevel.Information, "The cron job {Job} is starting its run for {Due}.")]
    private static partial void LogRunStarting(ILogger logger, string job, Time due);

    /// <remarks>To repeat the run, use <see href="../docs/cron.md#see-a-result-and-run-a-job-again">the
    /// CLI</see>.</remarks>
    [LoggerMessage(1782, LogLevel.Error,
        "The cron job {Job} failed in its run for {Due}. The run will not be repeated, and the job will run again at "
        + "its next occurrence.")]
    private static partial void LogRunFailed(ILogger logger, string job, Time due, Exception exception);

    [LoggerMessage(1783, LogLevel.Information,
        "The cron job {Job} was interrupted in its run for {Due}, because this instance is shutting down or has lost "
        + "the job. The job's next owner will repeat the run.")]
    private static partial void LogRunInterrupted(ILogger logger, string job, Time due, Exception? exception);

    [LoggerMessage(1784, LogLevel.Warning,
        "The run of the cron job {Job} for {Due} has lost its instance without a shutdown (crashes: {Crashes}). This "
        + "instance will wait up to a minute before it repeats the run. Check whether the job ends its process, for "
        + "example by using up the memory.")]
    private static partial void LogPausing(ILogger logger, string job, Time due, int crashes);

    [LoggerMessage(1785, LogLevel.Error,
        "The run of the cron job {Job} for {Due} has lost {Crashes} instances without a shutdown, so it counts as "
        + "failed and will not be repeated. Fix the job, and then start it with 'nodegroups cron run'.")]
    private static partial void LogAbandoned(ILogger logger, string job, Time due, int crashes);

    private void Count(string outcome) => _runs?.Add(
        1,
        new(NodeGroupsTelemetry.NodeTag, node.Name),
        new("nodegroups.job", job),
        new(NodeGroupsTelemetry.StatusTag, outcome));

    /// <summary>Prints a time in ISO 8601, which no reader can take for another day.</summary>
    private readonly record struct Time(DateTimeOffset Value)
    {
        public override string ToString() => Value.ToString("yyyy-MM-dd'T'HH:mm:sszzz", CultureInfo.InvariantCulture);
    }
}
