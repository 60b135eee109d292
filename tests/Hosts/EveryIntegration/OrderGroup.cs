using Microsoft.Extensions.Diagnostics.HealthChecks;
using NodeGroups;

namespace EveryIntegration;

/// <summary>The group of the instances that take orders. Each joins it after its host has started, because an earlier call
/// would end as <c>Busy</c>, and is ready only then.</summary>
internal sealed class OrderGroup(INode node) : IHealthCheck
{
    private readonly TaskCompletionSource<IGroup> _joined = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task<IGroup> Joined => _joined.Task;

    public async Task JoinAsync() => _joined.SetResult(await node.JoinAsync("orders"));

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(Joined.IsCompleted ? HealthCheckResult.Healthy() : HealthCheckResult.Unhealthy());
}
