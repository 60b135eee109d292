using Microsoft.Extensions.Logging;
using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>The clock of a node. It wraps the application's <see cref="TimeProvider"/>, so that a faulty clock or timer
/// cannot break the node.</summary>
/// <remarks>
/// If the application's clock throws or goes backwards, timestamps stand still until that clock is ahead again. If it
/// cannot supply the UTC time or a timer, the platform's clock does.
/// <para>Timers do not capture the execution context, so they are not traced as part of the activity that started the
/// node. Their callbacks may throw; see <see cref="GuardedTimer"/>.</para>
/// </remarks>
internal sealed class NodeTime : TimeProvider, IHasPendingCounts
{
    private readonly TimeProvider _application;
    private readonly SafeTimers _timers;
    private long _latest;
    private RateLimitedLog? _clockFailures;
    private RateLimitedLog? _loopFailures;
    private volatile bool _hasStopped;

    private NodeTime(TimeProvider application, Platform platform)
    {
        _application = application;
        _timers = new SafeTimers(this);
        Loops = new LoopGuard(this, ReportLoop, CountLoopFailure);
        Platform = platform;
        IsPlatformClock = application == platform.Clock;
        long before = platform.Clock.GetTimestamp();
        _latest = application.GetTimestamp();
        TimestampFrequency = application.TimestampFrequency;
        FollowsPlatformClock = TimestampFrequency == platform.Clock.TimestampFrequency
            && before <= _latest && _latest <= platform.Clock.GetTimestamp();
    }

    public Platform Platform { get; }

    /// <summary>The guard of the node's loops and timers. It is here because they all have access to the
    /// clock.</summary>
    public LoopGuard Loops { get; }

    /// <summary>The rate-limited logs that have yet to report how many entries they suppressed.</summary>
    public PendingCounts PendingCounts { get; } = new();

    /// <summary>Reports failures of the clock and of loops; null for no report.</summary>
    public ILogger? Logger { get; set; }

    /// <summary>Whether this is the platform's clock itself.</summary>
    public bool IsPlatformClock { get; }

    /// <summary>Whether the timestamps come from the platform's clock, directly or through a wrapper. Any other clock
    /// may stand still until a test advances it.</summary>
    public bool FollowsPlatformClock { get; }

    public override TimeZoneInfo LocalTimeZone => _application.LocalTimeZone;

    public override long TimestampFrequency { get; }

    /// <summary>Wraps a clock, unless it is already wrapped.</summary>
    /// <param name="time">The clock.</param>
    /// <param name="platform">The platform; null for that of the process.</param>
    public static NodeTime Of(TimeProvider time, Platform? platform = null) =>
        time as NodeTime ?? new NodeTime(time, platform ?? ProcessPlatform.Instance);

    /// <summary>Wraps a clock for a new node. An in-process child gets its parent's clock, but must not share the
    /// parent's logger and guard.</summary>
    public static NodeTime CreateForNode(TimeProvider time, Platform platform) =>
        time is NodeTime parent ? new NodeTime(parent._application, parent.Platform) : new NodeTime(time, platform);

    /// <summary>Converts a timestamp to a time that all nodes of the platform share; null if the clock does not follow
    /// the platform's clock.</summary>
    public TimeSpan? ToShared(long timestamp) =>
        FollowsPlatformClock ? GetElapsedTime(Platform.ClockOrigin, timestamp) : null;

    /// <summary>Logs the pending counts of suppressed entries, and stops logging failures of the clock.</summary>
    public void OnStopped()
    {
        _hasStopped = true;
        _clockFailures?.Flush();
        PendingCounts.Flush();
    }

    public override long GetTimestamp()
    {
        if (IsPlatformClock)
        {
            return _application.GetTimestamp();
        }

        long latest = Volatile.Read(ref _latest);
        long now;
        try
        {
            now = _application.GetTimestamp();
        }
        catch (Exception exception)
        {
            Report(exception);
            return latest;
        }

        while (now > latest)
        {
            long seen = Interlocked.CompareExchange(ref _latest, now, latest);
            if (seen == latest)
            {
                return now;
            }

            latest = seen;
        }

        return latest;
    }

    public override DateTimeOffset GetUtcNow()
    {
        try
        {
            return _application.GetUtcNow();
        }
        catch (Exception exception)
        {
            Report(exception);
            return Platform.Clock.GetUtcNow();
        }
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        new GuardedTimer(_timers, Loops, callback, state, RoundUp(dueTime), RoundUp(period));

    private ITimer CreateSafeTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        AsyncFlowControl? flow = ExecutionContext.IsFlowSuppressed() ? null : ExecutionContext.SuppressFlow();
        try
        {
            ITimer timer = _application.CreateTimer(callback, state, dueTime, period);
            return IsPlatformClock ? timer : new SafeTimer(this, timer, callback, state);
        }
        catch (Exception exception) when (!IsPlatformClock)
        {
            Report(exception);
            return Platform.Clock.CreateTimer(callback, state, dueTime, period);
        }
        finally
        {
            flow?.Undo();
        }
    }

    /// <summary>Rounds a new timer's interval up to whole milliseconds, because the system truncates it.</summary>
    private static TimeSpan RoundUp(TimeSpan time)
    {
        long rest = time.Ticks % TimeSpan.TicksPerMillisecond;
        return rest > 0 ? new TimeSpan(time.Ticks + TimeSpan.TicksPerMillisecond - rest) : time;
    }

    private void Report(Exception exception)
    {
        if (Logger is null || _hasStopped)
        {
            return;
        }

        // The rate limit uses the platform's clock, because the failing clock stands still.
        RateLimitedLog limit = _clockFailures
            ?? CreateLimit(ref _clockFailures, Platform.Clock, "failures of the TimeProvider", TimeSpan.FromMinutes(1));
        if (limit.TryAcquire())
        {
            NodeLog.ClockFailed(Logger, exception);
        }
    }

    private void CountLoopFailure()
    {
        if (Logger is not null)
        {
            RateLimitedLog limit = _loopFailures
                ?? CreateLimit(ref _loopFailures, this, "failed background tasks", TimeSpan.FromSeconds(5));
            limit.CountSuppressed();
        }
    }

    private RateLimitedLog CreateLimit(ref RateLimitedLog? limit, TimeProvider clock, string kind, TimeSpan window)
    {
        RateLimitedLog created = new(clock, count => NodeLog.NoticesLeftOut(Logger!, count, kind), limit: 1, window);
        return Interlocked.CompareExchange(ref limit, created, null) ?? created;
    }

    private void ReportLoop(string what, Exception exception)
    {
        if (Logger is { } logger)
        {
            NodeLog.LoopFailed(logger, what, exception);
        }
    }

    private sealed class SafeTimers(NodeTime time) : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            time.CreateSafeTimer(callback, state, dueTime, period);
    }

    private sealed class SafeTimer(NodeTime time, ITimer inner, TimerCallback callback, object? state) : ITimer
    {
        private ITimer _inner = inner;
        private volatile bool _isDisposed;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            try
            {
                return _inner.Change(dueTime, period);
            }
            catch (Exception) when (_isDisposed)
            {
                return false;
            }
            catch (Exception exception)
            {
                time.Report(exception);
                _inner = time.Platform.Clock.CreateTimer(callback, state, dueTime, period);
                return true;
            }
        }

        public void Dispose()
        {
            _isDisposed = true;
            try
            {
                _inner.Dispose();
            }
            catch (Exception exception)
            {
                time.Report(exception);
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
