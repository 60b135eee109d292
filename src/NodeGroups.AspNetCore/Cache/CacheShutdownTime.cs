using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using NodeGroups.Protocol;

namespace NodeGroups.Caching;

/// <summary>
/// Computes how much of the host's shutdown timeout is left for handing the distributed cache's entries to another
/// instance. Thread-safe.
/// </summary>
internal sealed class CacheShutdownTime(IServiceProvider services)
{
    /// <summary>The cache's share. The rest is for running handlers and for leaving the cluster.</summary>
    private const double Share = 2.0 / 3;

    /// <summary>For a host without a limit.</summary>
    private static readonly TimeSpan s_longest = TimeSpan.FromMinutes(5);

    private readonly StartPlan _plan = services.GetService<StartPlan>() ?? new StartPlan();
    private readonly TimeSpan _configured = services.GetRequiredService<IOptions<HostOptions>>().Value.ShutdownTimeout;
    private long _stoppingSince;
    private volatile bool _isStopping;

    /// <summary>Gets what is left of the cache's share, which may be negative.</summary>
    public TimeSpan Remaining
    {
        get
        {
            TimeSpan whole = _plan.FindShutdownTimeout?.Invoke() ?? _configured;
            TimeSpan share = whole < TimeSpan.Zero ? s_longest : TimeSpan.Min(whole * Share, s_longest);
            return _isStopping ? share - _plan.Platform.Clock.GetElapsedTime(_stoppingSince) : share;
        }
    }

    /// <summary>Records that the host's shutdown has started. The node is the last service to stop.</summary>
    public void OnStopping()
    {
        _stoppingSince = _plan.Platform.Clock.GetTimestamp();
        _isStopping = true;
    }
}
