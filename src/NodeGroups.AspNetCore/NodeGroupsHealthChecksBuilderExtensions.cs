using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace NodeGroups;

/// <summary>Adds the health of the container's node to health checks.</summary>
public static class NodeGroupsHealthChecksBuilderExtensions
{
    /// <summary>Adds two checks: <c>nodegroups-ready</c> with the tag <c>ready</c>, and <c>nodegroups-live</c> with the
    /// tag <c>live</c>.</summary>
    /// <param name="builder">The health checks.</param>
    /// <returns>The same health checks.</returns>
    /// <remarks>
    /// <para>
    /// The node is ready once it has joined, until it stops. It is degraded if all other members have failed, which
    /// answers 200 by default; the failure of some changes nothing, or one failure would take all nodes out of service.
    /// It is also degraded if a transport of your own leaves a cluster key in the environment unused.
    /// </para>
    /// <para>
    /// It is live unless it needs a restart to work. So a platform should restart a process that is not live, and send
    /// no requests to one that is not ready.
    /// </para>
    /// </remarks>
    public static IHealthChecksBuilder AddNodeGroups(this IHealthChecksBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder
            .AddCheck<ReadyCheck>("nodegroups-ready", tags: ["ready"])
            .AddCheck<LiveCheck>("nodegroups-live", tags: ["live"]);
    }

    private sealed class ReadyCheck(INode node) : IHealthCheck
    {
        public Task<HealthCheckResult> CheckHealthAsync(
            HealthCheckContext context, CancellationToken cancellationToken = default)
        {
            NodeHealth health = node.GetHealth();
            HealthStatus status = !health.IsReady ? context.Registration.FailureStatus
                : health.IsAlone || health.IgnoresKey ? HealthStatus.Degraded
                : HealthStatus.Healthy;
            return Task.FromResult(new HealthCheckResult(status, health.Description));
        }
    }

    private sealed class LiveCheck(INode node) : IHealthCheck
    {
        public Task<HealthCheckResult> CheckHealthAsync(
            HealthCheckContext context, CancellationToken cancellationToken = default)
        {
            NodeHealth health = node.GetHealth();
            return Task.FromResult(new HealthCheckResult(
                health.IsLive ? HealthStatus.Healthy : context.Registration.FailureStatus, health.Description));
        }
    }
}
