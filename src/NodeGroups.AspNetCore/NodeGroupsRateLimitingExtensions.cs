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
    /// application sets one. ASP.NET Core's own limiters still count per instance.</summary>
    /// <param name="services">The service collection. Also call <c>AddNodeGroups</c> on it.</param>
    /// <returns>The same service collection.</returns>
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

    /// <summary>Adds a fixed-window policy that counts the requests of all instances of this application. Use this
    /// method instead of <c>AddFixedWindowLimiter</c>, and also call <see cref="AddNodeGroupsRateLimiting"/>.</summary>
    /// <param name="options">The options of the middleware.</param>
    /// <param name="policyName">The name by which endpoints require the policy.</param>
    /// <param name="configureOptions">A callback that sets the limit and the window.</param>
    /// <returns>The same options.</returns>
    /// <exception cref="ArgumentException"><c>QueueLimit</c> is not 0, the limit or the window is not set, or the
    /// window is longer than 365 days.</exception>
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

    /// <summary>Returns how many permits remain for the request's rate limit. Call this method in code that runs after
    /// <c>UseRateLimiter</c>, or in <c>OnRejected</c>.</summary>
    /// <param name="httpContext">The request.</param>
    /// <returns>The balance of the NodeGroups rate limit that has the fewest permits left, or null if no such limit was
    /// applied to the request.</returns>
    public static PermitBalance? GetPermitBalance(this HttpContext httpContext)
    {
        ArgumentNullException.ThrowIfNull(httpContext);
        return httpContext.Features.Get<LimitedRequest>()?.Balance;
    }
}
