using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.RateLimiting;

namespace NodeGroups.RateLimiting;

/// <summary>Wraps the application's global rate limiter so that the middleware charges each limiter only once per
/// request. It also creates the <see cref="LimitedRequest"/>.</summary>
/// <remarks>The middleware first tries all limiters with <c>AttemptAcquire</c>. If one refuses, as ours always do, it
/// tries all again with <c>AcquireAsync</c>, without returning the first permits. So this class skips the first
/// round.</remarks>
/// <param name="inner">The application's <c>GlobalLimiter</c>; null if it has none.</param>
internal sealed class SingleAttemptLimiter(PartitionedRateLimiter<HttpContext>? inner) : PartitionedRateLimiter<HttpContext>
{
    public override RateLimiterStatistics? GetStatistics(HttpContext resource) => AsGlobalLimiter(() => inner?.GetStatistics(resource));

    protected override RateLimitLease AttemptAcquireCore(HttpContext resource, int permitCount)
    {
        Endpoint? endpoint = resource.GetEndpoint();
        if (inner is null)
        {
            return endpoint?.Metadata.GetMetadata<EnableRateLimitingAttribute>() is null ? PermitLease.Granted : PermitLease.Undecided;
        }

        // Once the middleware has let a request pass, the caller is the application.
        bool hasPassed = endpoint?.Metadata.GetMetadata<DisableRateLimitingAttribute>() is not null
            || (resource.Features.Get<LimitedRequest>() is { } request && request.Endpoint == endpoint);
        return hasPassed ? AsGlobalLimiter(() => inner.AttemptAcquire(resource, permitCount)) : PermitLease.Undecided;
    }

    /// <summary>Not <c>async</c>, so that <see cref="LimitedRequest.Current"/> stays set while the caller runs the
    /// endpoint's policy.</summary>
    protected override ValueTask<RateLimitLease> AcquireAsyncCore(HttpContext resource, int permitCount, CancellationToken cancellationToken)
    {
        LimitedRequest request = new(resource.GetEndpoint());
        if (resource.Features.Get<LimitedRequest>()?.Balance is { } earlier)
        {
            // An error page passes the middleware again.
            request.Record(earlier);
        }

        resource.Features.Set(request);
        LimitedRequest.Current = request;
        return inner is null ? new ValueTask<RateLimitLease>(PermitLease.Granted) : AcquireGlobalAsync();

        async ValueTask<RateLimitLease> AcquireGlobalAsync()
        {
            request.IsAtGlobalLimiter = true;
            try
            {
                return await inner.AcquireAsync(resource, permitCount, cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                request.IsAtGlobalLimiter = false;
            }
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            inner?.Dispose();
        }

        base.Dispose(disposing);
    }

    protected override async ValueTask DisposeAsyncCore()
    {
        if (inner is not null)
        {
            await inner.DisposeAsync().ConfigureAwait(false);
        }

        await base.DisposeAsyncCore().ConfigureAwait(false);
    }

    /// <summary>Runs an operation in the global limiter's scope. It may create a limiter, which must get the same key
    /// as in the middleware.</summary>
    private static T AsGlobalLimiter<T>(Func<T> use)
    {
        LimitedRequest? before = LimitedRequest.Current;
        LimitedRequest.Current = new LimitedRequest(endpoint: null) { IsAtGlobalLimiter = true };
        try
        {
            return use();
        }
        finally
        {
            LimitedRequest.Current = before;
        }
    }
}
