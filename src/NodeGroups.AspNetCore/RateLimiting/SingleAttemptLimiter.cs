using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;

namespace NodeGroups.RateLimiting;

/// <summary>Lets the middleware charge the application's <c>GlobalLimiter</c> once.</summary>
/// <remarks>The middleware first tries all limiters with <c>AttemptAcquire</c>. If one refuses, as ours always do, it asks all
/// again with <c>AcquireAsync</c>, and does not return the permits of the first round. So this skips that round.</remarks>
internal sealed class SingleAttemptLimiter(PartitionedRateLimiter<HttpContext> inner) : PartitionedRateLimiter<HttpContext>
{
    public override RateLimiterStatistics? GetStatistics(HttpContext resource) => inner.GetStatistics(resource);

    protected override RateLimitLease AttemptAcquireCore(HttpContext resource, int permitCount) => PermitLease.Undecided;

    protected override ValueTask<RateLimitLease> AcquireAsyncCore(HttpContext resource, int permitCount, CancellationToken cancellationToken) =>
        inner.AcquireAsync(resource, permitCount, cancellationToken);
}
