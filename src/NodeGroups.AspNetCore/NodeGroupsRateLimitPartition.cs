using System.Threading.RateLimiting;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.RateLimiting;

namespace NodeGroups;

/// <summary>Creates the partitions of rate limits that hold for all instances together.</summary>
public static class NodeGroupsRateLimitPartition
{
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
        RateLimitStarter starter = services.GetService<RateLimitStarter>() ?? throw new InvalidOperationException(
            "A rate limit for all instances needs the line builder.Services.AddNodeGroupsRateLimiting();");
        return RateLimitPartition.Get(key, chosen => new FixedWindowLimiter(starter, PermitKey.Of(chosen, window), permitLimit));
    }
}
