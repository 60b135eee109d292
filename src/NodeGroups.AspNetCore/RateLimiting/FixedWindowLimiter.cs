using System.Threading.RateLimiting;

namespace NodeGroups.RateLimiting;

/// <summary>The limiter of one key. It has no state, so its partition may drop it at any time.</summary>
internal sealed class FixedWindowLimiter(RateLimitStarter starter, PermitKey key, int limit) : RateLimiter
{
    public override TimeSpan? IdleDuration => TimeSpan.MaxValue;

    public override RateLimiterStatistics? GetStatistics() => null;

    /// <summary>Refuses, because a decision needs the network. The middleware then calls <c>AcquireAsync</c>.</summary>
    protected override RateLimitLease AttemptAcquireCore(int permitCount) => PermitLease.Undecided;

    protected override async ValueTask<RateLimitLease> AcquireAsyncCore(int permitCount, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(permitCount, limit);
        PermitCounter counter = await starter.Counter.WaitAsync(cancellationToken).ConfigureAwait(false);
        PermitAnswer answer = await counter.TakeAsync(key, permitCount, limit, cancellationToken).ConfigureAwait(false);
        return answer.IsGranted ? PermitLease.Granted : new PermitLease(isAcquired: false, answer.Count.TimeLeft);
    }
}
