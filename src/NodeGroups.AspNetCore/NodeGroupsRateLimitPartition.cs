using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using NodeGroups.RateLimiting;

namespace NodeGroups;

/// <summary>Creates partitions for rate limits that count across all instances.</summary>
public static class NodeGroupsRateLimitPartition
{
    /// <summary>Returns a partition with a fixed-window limit that counts the requests of all instances of this
    /// application. Use this method instead of <see cref="RateLimitPartition.GetFixedWindowLimiter"/>.</summary>
    /// <typeparam name="TKey">The type of the key.</typeparam>
    /// <param name="httpContext">The request.</param>
    /// <param name="partitionKey">The key by which requests are counted, which may be null. Instances compare keys by
    /// the hash of their string form.</param>
    /// <param name="factory">A callback that returns the options for a key. <c>QueueLimit</c> must be 0 and the window
    /// at most 365 days, or the request fails with an <see cref="ArgumentException"/>.</param>
    /// <returns>The partition. Its limiter grants permits only in <c>AcquireAsync</c>.</returns>
    /// <remarks>As in ASP.NET Core, each named policy has its own counts, and so does the global limiter.</remarks>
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

    /// <summary>Returns a partition that admits a fixed number of requests per window, counted across all
    /// instances.</summary>
    /// <param name="services">The service provider, such as <c>HttpContext.RequestServices</c>.</param>
    /// <param name="key">The key by which requests are counted. The whole cluster shares these keys, so use the
    /// policy's name as a prefix. A key can have any length, and only its hash leaves this instance.</param>
    /// <param name="permitLimit">The number of permits per window.</param>
    /// <param name="window">The time from a key's first request until its count is reset; at most 365 days.</param>
    /// <returns>The partition. Its limiter has no queue, and grants permits only in <c>AcquireAsync</c>.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The limit or the window is zero or negative, or the window is too
    /// long.</exception>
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
