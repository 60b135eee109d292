using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using NodeGroups.RateLimiting;

namespace NodeGroups;

/// <summary>Creates the partitions of rate limits that hold for all instances together.</summary>
public static class NodeGroupsRateLimitPartition
{
    /// <summary>Replaces <see cref="RateLimitPartition.GetFixedWindowLimiter"/> with a limit for all instances of this application.
    /// As there, each named policy and the global limiter have counts of their own.</summary>
    /// <typeparam name="TKey">The type of the key.</typeparam>
    /// <param name="httpContext">The request.</param>
    /// <param name="partitionKey">Whose requests are counted; may be null. Instances compare keys by the hash of their text.</param>
    /// <param name="factory">Returns the options of a key. They must have no queue and a window of at most 365 days, or the
    /// request fails with an <see cref="ArgumentException"/>.</param>
    /// <returns>The partition. Its limiter grants permits only in <c>AcquireAsync</c>.</returns>
    /// <exception cref="InvalidOperationException"><c>AddNodeGroupsRateLimiting</c> was not called.</exception>
    public static RateLimitPartition<TKey> GetFixedWindowLimiter<TKey>(
        HttpContext httpContext, TKey partitionKey, Func<TKey, FixedWindowRateLimiterOptions> factory)
    {
        ArgumentNullException.ThrowIfNull(httpContext);
        ArgumentNullException.ThrowIfNull(factory);
        RateLimitStarter starter = RateLimitStarter.Of(httpContext.RequestServices);
        LimiterScope scope = PolicyLimiters.FindScope();
        return RateLimitPartition.Get(partitionKey, key => PolicyLimiters.Create(starter, scope, key, factory(key)));
    }

    /// <summary>Returns a partition that admits a number of requests in each window, whichever instances get them.</summary>
    /// <param name="services">The services, such as <c>HttpContext.RequestServices</c>.</param>
    /// <param name="key">Whose requests are counted. The whole cluster shares it, so begin it with the policy's name. It may have
    /// any length, and only its hash leaves this instance.</param>
    /// <param name="permitLimit">The permits of a window.</param>
    /// <param name="window">The time from a key's first request until its count starts afresh; at most 365 days.</param>
    /// <returns>The partition. Its limiter has no queue, and grants permits only in <c>AcquireAsync</c>.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The limit or the window is not above zero, or the window is too long.</exception>
    /// <exception cref="InvalidOperationException"><c>AddNodeGroupsRateLimiting</c> was not called.</exception>
    public static RateLimitPartition<string> GetFixedWindowLimiter(IServiceProvider services, string key, int permitLimit, TimeSpan window)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(key);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(permitLimit);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(window, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(window, PermitKey.LongestWindow);
        RateLimitStarter starter = RateLimitStarter.Of(services);
        return RateLimitPartition.Get(key, chosen => new FixedWindowLimiter(starter, PermitKey.Of(chosen, window), permitLimit));
    }
}
