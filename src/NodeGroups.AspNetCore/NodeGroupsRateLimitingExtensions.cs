using Microsoft.AspNetCore.RateLimiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.RateLimiting;

namespace NodeGroups;

/// <summary>Lets all instances of an application share their rate limits.</summary>
public static class NodeGroupsRateLimitingExtensions
{
    /// <summary>Lets this instance count permits together with the others, for the limiters of
    /// <see cref="NodeGroupsRateLimitPartition"/>. A request that they refuse gets the header <c>Retry-After</c>.</summary>
    /// <param name="services">The services, which need a node, too.</param>
    /// <returns>The same services.</returns>
    public static IServiceCollection AddNodeGroupsRateLimiting(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        if (services.Any(static service => service.ServiceType == typeof(RateLimitStarter)))
        {
            return services;
        }

        return services.AddLogging().AddMetrics().AddSingleton(static provider => new RateLimitStarter(provider))
            .AddSingleton<IHostedService, RateLimitStarter>(static provider => provider.GetRequiredService<RateLimitStarter>())
            .PostConfigure<RateLimiterOptions>(static options =>
            {
                options.GlobalLimiter = options.GlobalLimiter is { } global ? new SingleAttemptLimiter(global) : null;
                Func<OnRejectedContext, CancellationToken, ValueTask>? onRejected = options.OnRejected;
                options.OnRejected = (context, cancellationToken) =>
                {
                    (context.Lease as PermitLease)?.AddRetryAfter(context.HttpContext.Response);
                    return onRejected?.Invoke(context, cancellationToken) ?? ValueTask.CompletedTask;
                };
            });
    }
}
