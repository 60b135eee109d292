using System.Threading.RateLimiting;

namespace NodeGroups.RateLimiting;

/// <summary>The cluster-wide fixed-window rate limiter of one key. Its count is in the <see cref="PermitCounter"/>.
/// Thread-safe.</summary>
/// <remarks>
/// .NET discards limiters that report being idle. This limiter may report that before its window ends, which bounds the
/// memory for keys that clients make up. But .NET 10 discards a whole chain of limiters when one of them is idle. So in
/// a chain, this limiter becomes idle only after its window.
/// </remarks>
internal sealed class FixedWindowLimiter(RateLimitStarter starter, PermitKey key, int limit) : ReplenishingRateLimiter
{
    /// <summary>The partitions' timer runs in real time.</summary>
    private static readonly TimeProvider s_clock = TimeProvider.System;

    private readonly long _created = s_clock.GetTimestamp();
    private long _busyTicks;
    private long _granted;
    private long _refused;
    private volatile bool _isOutsideChain;
    private volatile bool _sharesCounter;

    /// <summary>Gets whether this replaces a framework limiter, whose options factory runs only once while a key is in
    /// use.</summary>
    public bool ReplacesFrameworkLimiter { get; init; }

    public override bool IsAutoReplenishing => false;

    public override TimeSpan ReplenishmentPeriod => key.Window;

    public override TimeSpan? IdleDuration
    {
        get
        {
            if (_isOutsideChain && (!ReplacesFrameworkLimiter || _sharesCounter))
            {
                return TimeSpan.MaxValue;
            }

            TimeSpan idle = Age - new TimeSpan(Volatile.Read(ref _busyTicks));
            return idle < TimeSpan.Zero ? TimeSpan.Zero : idle;
        }
    }

    private TimeSpan Age => s_clock.GetElapsedTime(_created);

    /// <summary>Records that this limiter is not in a chain, because a .NET 10 chain does not forward this
    /// call.</summary>
    public override bool TryReplenish()
    {
        _isOutsideChain = true;
        return false;
    }

    public override RateLimiterStatistics GetStatistics()
    {
        int used = starter.Counter is { IsCompletedSuccessfully: true } started ? started.Result.Find(key).Used : 0;
        return new RateLimiterStatistics
        {
            CurrentAvailablePermits = Math.Max(0, limit - used),
            TotalSuccessfulLeases = Volatile.Read(ref _granted),
            TotalFailedLeases = Volatile.Read(ref _refused),
        };
    }

    /// <summary>Refuses, because a decision needs the network. The middleware then calls <c>AcquireAsync</c>.</summary>
    protected override RateLimitLease AttemptAcquireCore(int permitCount) => PermitLease.Undecided;

    protected override async ValueTask<RateLimitLease> AcquireAsyncCore(int permitCount, CancellationToken cancellationToken)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(permitCount, limit);
        LimitedRequest? request = LimitedRequest.Current;
        if (ReplacesFrameworkLimiter && request is { IsAtGlobalLimiter: true } && !request.TryCharge(key))
        {
            return PermitLease.Granted;
        }

        Volatile.Write(ref _busyTicks, (Age + key.Window).Ticks);
        PermitCounter counter = await starter.Counter.WaitAsync(cancellationToken).ConfigureAwait(false);
        PermitReply answer = await counter.TakeAsync(key, permitCount, limit, cancellationToken).ConfigureAwait(false);
        _sharesCounter = ReplacesFrameworkLimiter && counter.Find(key).TimeLeft == TimeSpan.Zero;
        Interlocked.Increment(ref answer.IsGranted ? ref _granted : ref _refused);

        PermitBalance balance = new(limit, Math.Max(0, limit - answer.Count.Used), answer.Count.TimeLeft);
        request?.Record(balance);
        return new PermitLease(answer.IsGranted, balance);
    }
}
