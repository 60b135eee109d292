using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using NodeGroups.Runtime;
using NodeGroups.Transport;

namespace NodeGroups.Discovery;

/// <summary>
/// Runs the application's health checks for service discovery, and tags the node as unhealthy while any check is
/// unhealthy. At startup, the tag is also set until the first results arrive, for at most 5 seconds. Thread-safe.
/// </summary>
/// <remarks>
/// This is not an <see cref="IHealthCheckPublisher"/>, because all publishers share one period, and shortening it would
/// affect the application's own.
/// </remarks>
internal sealed partial class HealthAnnouncer(
    Node node, HealthCheckService checks, HealthCheckRegistration[] registrations, HealthCheckPublisherOptions options, ILogger logger)
{
    private static readonly TimeSpan s_period = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_logInterval = TimeSpan.FromMinutes(1);
    private static readonly HealthCheckPublisherOptions s_unset = new();

    private readonly Lock _lock = new();
    private readonly HashSet<string> _failing = [];
    private readonly HashSet<string> _unanswered = [];
    private bool _isTagged;

    private TimeProvider Clock => node.Runtime.Platform.Clock;

    /// <returns>Null if the application has no health checks.</returns>
    public static HealthAnnouncer? TryCreate(IServiceProvider services, Node node, ILogger logger)
    {
        if (services.GetService<HealthCheckService>() is not { } checks)
        {
            return null;
        }

        HealthCheckRegistration[] registrations = [.. services.GetRequiredService<IOptions<HealthCheckServiceOptions>>().Value.Registrations];
        return new HealthAnnouncer(node, checks, registrations, services.GetRequiredService<IOptions<HealthCheckPublisherOptions>>().Value, logger);
    }

    /// <summary>Tags the node before it offers an address, because an application that warms up is unhealthy from its start.</summary>
    public void ExpectFirstAnswers()
    {
        lock (_lock)
        {
            _unanswered.UnionWith(registrations.Where(check => FindDelay(check) == TimeSpan.Zero).Select(static check => check.Name));
            _isTagged = _unanswered.Count > 0;
            if (_isTagged)
            {
                node.PresetLibraryFlag(EndpointTag.Unhealthy);
            }
        }
    }

    /// <summary>Runs each check in its own loop, so that a hanging check does not hide the other results.</summary>
    public void Start(CancellationToken stopping)
    {
        node.Context.Loops.Start("awaiting the first health checks", AbandonFirstAnswersAsync, node.Runtime.Stopped);
        foreach (HealthCheckRegistration check in registrations)
        {
            node.Context.Loops.Start("running a health check", () => FollowAsync(check, stopping), stopping);
        }
    }

    /// <remarks>Fix the problem that the health check reports. If the check should not affect which instances get
    /// requests, exclude it with <c>HealthCheckPublisherOptions.Predicate</c>.</remarks>
    [LoggerMessage(1989, LogLevel.Warning,
        "The health check {Check} is unhealthy. Callers that use service discovery will avoid this instance, unless "
        + "more than half of the service's instances are unhealthy.")]
    private static partial void LogUnhealthy(ILogger logger, string check, Exception? exception);

    [LoggerMessage(1990, LogLevel.Information,
        "All unhealthy health checks have recovered, so callers will use this instance again.")]
    private static partial void LogRecovered(ILogger logger);

    [LoggerMessage(1991, LogLevel.Warning,
        "The health check {Check} could not run, so it counts as {Status}. The exception came from the check's "
        + "constructor or from HealthCheckPublisherOptions.Predicate.")]
    private static partial void LogNotRun(ILogger logger, string check, HealthStatus status, Exception exception);

    /// <remarks>See log event 1991.</remarks>
    [LoggerMessage(1992, LogLevel.Warning,
        "Suppressed {Count} similar messages about exceptions from the health check {Check}. See the earlier messages "
        + "for the cause.")]
    private static partial void LogSuppressed(ILogger logger, long count, string check);

    private TimeSpan FindDelay(HealthCheckRegistration check) => check.Delay ?? (options.Delay == s_unset.Delay ? TimeSpan.Zero : options.Delay);

    /// <summary>Stops waiting for first results, so that a hanging check cannot exclude a new instance
    /// forever.</summary>
    private async Task AbandonFirstAnswersAsync()
    {
        await Task.Delay(s_period, Clock, node.Runtime.Stopped).ConfigureAwait(false);
        lock (_lock)
        {
            _unanswered.Clear();
            UpdateTag();
        }
    }

    private async Task FollowAsync(HealthCheckRegistration check, CancellationToken stopping)
    {
        // A host can be disposed without a shutdown.
        using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(stopping, node.Runtime.Stopped);
        TimeSpan period = check.Period ?? (options.Period == s_unset.Period ? s_period : options.Period);
        RateLimitedLog exceptions =
            new(Clock, count => LogSuppressed(logger, count, check.Name), limit: 1, s_logInterval);
        await Task.Delay(FindDelay(check), Clock, end.Token).ConfigureAwait(false);
        while (true)
        {
            // As in the framework, the period counts from the start of a run, and a check with a period of zero runs once.
            Task due = Task.Delay(period > TimeSpan.Zero ? period : Timeout.InfiniteTimeSpan, Clock, end.Token);
            await RunAndRecordAsync(check, exceptions, end.Token).ConfigureAwait(false);
            await due.ConfigureAwait(false);
        }
    }

    private async Task RunAndRecordAsync(
        HealthCheckRegistration check, RateLimitedLog exceptions, CancellationToken end)
    {
        using CancellationTokenSource timeout = new(options.Timeout, Clock);
        using CancellationTokenSource run = CancellationTokenSource.CreateLinkedTokenSource(end, timeout.Token);
        HealthCheckResult result = await RunAsync(check, run.Token).ConfigureAwait(false);

        // Many checks report their cancellation as a failure, which must not count as a result.
        if (!run.IsCancellationRequested)
        {
            Record(check.Name, result, exceptions);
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

    private void Record(string check, HealthCheckResult result, RateLimitedLog exceptions)
    {
        lock (_lock)
        {
            bool isUnhealthy = result.Status == HealthStatus.Unhealthy;
            if (isUnhealthy && _failing.Add(check))
            {
                LogUnhealthy(logger, check, result.Exception);
            }
            else if (result.Exception is { } exception && exceptions.TryAcquire())
            {
                LogNotRun(logger, check, result.Status, exception);
            }

            if (!isUnhealthy && _failing.Remove(check) && _failing.Count == 0)
            {
                LogRecovered(logger);
            }

            _unanswered.Remove(check);
            UpdateTag();
        }
    }

    private void UpdateTag()
    {
        bool needsTag = _failing.Count > 0 || _unanswered.Count > 0;
        if (needsTag != _isTagged)
        {
            _isTagged = needsTag;
            node.SetLibraryFlag(EndpointTag.Unhealthy, needsTag);
        }
    }
}
