using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace NodeGroups.Caching;

/// <summary>
/// The health check of the distributed cache. It is degraded while this instance's cache is not running, or its
/// operations must wait for other instances.
/// </summary>
/// <remarks>The check is registered automatically, and many applications take an instance out of service unless it is
/// healthy. So a condition that all instances share, such as a full cache, appears only in the description.</remarks>
internal sealed class CacheHealthCheck(CacheStarter starter) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(Check(starter.Statistics));

    private HealthCheckResult Check(CacheStatistics statistics)
    {
        if (statistics.IsServing)
        {
            return HealthCheckResult.Healthy(FindWarning(statistics));
        }

        return HealthCheckResult.Degraded(starter.Diagnostics.IsLeftBehind
            ? "This instance is slow, so each operation on the distributed cache waits for the other instances."
            : "The distributed cache has not caught up with the other instances.");
    }

    private string? FindWarning(CacheStatistics statistics)
    {
        if (starter.Diagnostics.IsFull)
        {
            return "The distributed cache is full, and is evicting entries.";
        }

        return statistics.IsCopyIncomplete ? "This instance's copy of the distributed cache is incomplete." : null;
    }
}
