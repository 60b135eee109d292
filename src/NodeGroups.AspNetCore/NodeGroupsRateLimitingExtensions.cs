using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.RateLimiting;

namespace NodeGroups;

/// <summary>Lets all instances of an application share their rate limits.</summary>
public static class NodeGroupsRateLimitingExtensions
{
    /// <summary>Enables rate limits that count across all instances, for <see cref="NodeGroupsRateLimitPartition"/> and
    /// <see cref="AddNodeGroupsFixedWindowLimiter"/>. A rejected request gets a <c>Retry-After</c> header, unless the
    /// application sets one. The framework's own limiters still count per instance.</summary>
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
                options.GlobalLimiter = new SingleAttemptLimiter(options.GlobalLimiter);
                Func<OnRejectedContext, CancellationToken, ValueTask>? onRejected = options.OnRejected;
                options.OnRejected = (context, cancellationToken) =>
                {
                    (context.Lease as PermitLease)?.AddRetryAfter(context.HttpContext.Response);
                    return onRejected?.Invoke(context, cancellationToken) ?? ValueTask.CompletedTask;
                };
            });
    }

    /// <summary>Replaces <c>AddFixedWindowLimiter</c> with a policy that has one count for all instances of this application.
    /// It needs <see cref="AddNodeGroupsRateLimiting"/>.</summary>
    /// <param name="options">The options of the middleware.</param>
    /// <param name="policyName">The name by which endpoints require the policy.</param>
    /// <param name="configureOptions">Sets the limit and the window.</param>
    /// <returns>The same options.</returns>
    /// <exception cref="ArgumentException">The options have a queue, lack a limit or a window, or have a window of more
    /// than 365 days.</exception>
    public static RateLimiterOptions AddNodeGroupsFixedWindowLimiter(
        this RateLimiterOptions options, string policyName, Action<FixedWindowRateLimiterOptions> configureOptions)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(configureOptions);
        FixedWindowRateLimiterOptions limit = new();
        configureOptions(limit);
        PolicyLimiters.Validate(limit);
        return options.AddPolicy(policyName, http => RateLimitPartition.Get(
            RateLimitStarter.Of(http.RequestServices),
            starter => PolicyLimiters.Create(starter, new LimiterScope(policyName, IsGlobal: false), key: null, limit)));
    }

    /// <summary>Returns how many permits a request has left, in code that runs after <c>UseRateLimiter</c> or in <c>OnRejected</c>.</summary>
    /// <param name="httpContext">The request.</param>
    /// <returns>The balance of the limit for all instances that has the fewest permits left, or null if none has decided the request.</returns>
    public static PermitBalance? GetPermitBalance(this HttpContext httpContext)
    {
        ArgumentNullException.ThrowIfNull(httpContext);
        return httpContext.Features.Get<LimitedRequest>()?.Balance;
    }
}
