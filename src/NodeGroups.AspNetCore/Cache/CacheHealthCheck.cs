using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace NodeGroups.Caching;

/// <summary>Is degraded at worst: all instances fill up together, and must not all go out of service.</summary>
internal sealed class CacheHealthCheck(CacheStarter starter) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(FindProblem() is { } problem ? HealthCheckResult.Degraded(problem) : HealthCheckResult.Healthy());

    private string? FindProblem() => starter.Figures switch
    {
        _ when starter.Diagnostics.IsFull => "The distributed cache is full, and evicts entries.",
        { IsCopyIncomplete: true } => "The copy of the distributed cache is incomplete.",
        { IsServing: true } => null,
        _ when starter.Diagnostics.IsLeftBehind => "This instance is slow, so its cache asks the others.",
        _ => "The distributed cache has not caught up with the other instances.",
    };
}
