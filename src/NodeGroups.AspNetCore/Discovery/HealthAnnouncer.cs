using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using NodeGroups.Runtime;

namespace NodeGroups.Discovery;

/// <summary>Runs the application's health checks, and tags the node while the last answer of any is unhealthy. Thread-safe.</summary>
/// <remarks>An <see cref="IHealthCheckPublisher"/> could get a shorter period only by changing that of the application's publishers.</remarks>
internal sealed partial class HealthAnnouncer(Node node, HealthCheckService checks, HealthCheckPublisherOptions options, ILogger logger)
{
    private static readonly TimeSpan s_period = TimeSpan.FromSeconds(5);
    private static readonly HealthCheckPublisherOptions s_unset = new();

    private readonly Lock _lock = new();
    private readonly HashSet<string> _failing = [];

    private TimeProvider Clock => node.Runtime.Platform.Clock;

    /// <summary>Gives each check a loop of its own, so that one which hangs does not hide the answers of the others.</summary>
    public static void Start(IServiceProvider services, Node node, ILogger logger, CancellationToken stopping)
    {
        if (services.GetService<HealthCheckService>() is not { } checks)
        {
            return;
        }

        HealthAnnouncer announcer = new(node, checks, services.GetRequiredService<IOptions<HealthCheckPublisherOptions>>().Value, logger);
        foreach (HealthCheckRegistration check in services.GetRequiredService<IOptions<HealthCheckServiceOptions>>().Value.Registrations)
        {
            node.Context.Loops.Start("following a health check", () => announcer.FollowAsync(check, stopping), stopping);
        }
    }

    /// <remarks>Mend what the check reports. If it should not decide about requests, exclude it with
    /// <c>HealthCheckPublisherOptions.Predicate</c>.</remarks>
    [LoggerMessage(1989, LogLevel.Warning,
        "The health check {Check} is unhealthy. Callers leave this instance out while at least half of a service's instances are healthy.")]
    private static partial void LogUnhealthy(ILogger logger, string check, Exception? exception);

    [LoggerMessage(1990, LogLevel.Information, "No health check is unhealthy any more, so callers use this instance again.")]
    private static partial void LogRecovered(ILogger logger);

    private async Task FollowAsync(HealthCheckRegistration check, CancellationToken stopping)
    {
        // A host can be disposed without a stop.
        using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(stopping, node.Runtime.Stopped);
        TimeSpan delay = check.Delay ?? (options.Delay == s_unset.Delay ? TimeSpan.Zero : options.Delay);
        TimeSpan period = check.Period ?? (options.Period == s_unset.Period ? s_period : options.Period);
        await Task.Delay(delay, Clock, end.Token).ConfigureAwait(false);
        while (true)
        {
            // As in the framework, the period counts from the start of a run, and a check with a period of zero runs once.
            Task due = Task.Delay(period > TimeSpan.Zero ? period : Timeout.InfiniteTimeSpan, Clock, end.Token);
            await RunAndRecordAsync(check, end.Token).ConfigureAwait(false);
            await due.ConfigureAwait(false);
        }
    }

    private async Task RunAndRecordAsync(HealthCheckRegistration check, CancellationToken end)
    {
        using CancellationTokenSource timeout = new(options.Timeout, Clock);
        using CancellationTokenSource run = CancellationTokenSource.CreateLinkedTokenSource(end, timeout.Token);
        HealthCheckResult result = await RunAsync(check, run.Token).ConfigureAwait(false);

        // Many checks report their cancellation as a failure, but it is no answer.
        if (!run.IsCancellationRequested)
        {
            Record(check.Name, result);
        }
    }

    private async Task<HealthCheckResult> RunAsync(HealthCheckRegistration check, CancellationToken cancellationToken)
    {
        try
        {
            if (options.Predicate?.Invoke(check) == false)
            {
                return HealthCheckResult.Healthy();
            }

            HealthReport report =
                await checks.CheckHealthAsync(other => other == check, cancellationToken).WaitAsync(cancellationToken).ConfigureAwait(false);
            return new HealthCheckResult(report.Status);
        }
        catch (Exception exception)
        {
            // The framework catches what a check throws, but not what its constructor does.
            return new HealthCheckResult(check.FailureStatus, exception: exception);
        }
    }

    private void Record(string check, HealthCheckResult result)
    {
        lock (_lock)
        {
            if (result.Status == HealthStatus.Unhealthy)
            {
                if (_failing.Add(check))
                {
                    node.SetLibraryFlag(EndpointTag.Unhealthy, isSet: true);
                    LogUnhealthy(logger, check, result.Exception);
                }
            }
            else if (_failing.Remove(check) && _failing.Count == 0)
            {
                node.SetLibraryFlag(EndpointTag.Unhealthy, isSet: false);
                LogRecovered(logger);
            }
        }
    }
}
