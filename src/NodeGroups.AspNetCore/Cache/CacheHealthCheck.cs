using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace NodeGroups.Caching;

/// <summary>Is degraded at worst: all instances fill up together, and must not all go out of service.</summary>
internal sealed class CacheHealthCheck(CacheStarter starter) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(
            starter.Diagnostics.IsFull ? HealthCheckResult.Degraded("The distributed cache is full, and evicts entries.")
            : starter.Figures.IsServing ? HealthCheckResult.Healthy()
            : starter.Diagnostics.IsLeftBehind ? HealthCheckResult.Degraded("This instance is slow, so its cache asks the others.")
            : HealthCheckResult.Degraded("The distributed cache has not caught up with the other instances."));
}
