using Microsoft.Extensions.Logging;

namespace NodeGroups.Runtime;

/// <summary>The clock of a node: the application's, made safe.</summary>
/// <remarks>
/// If the application's clock throws or goes back, time stands still until it is ahead again, and the system's timers
/// replace those that it refuses. Timers run outside the execution context in which they are created, so that a node
/// started inside an activity does not trace them as part of it. They round up to whole milliseconds, as the system
/// cuts off the rest.
/// </remarks>
internal sealed class NodeTime : TimeProvider
{
    private static readonly long s_sharedOrigin = System.GetTimestamp();

    private readonly TimeProvider _application;
    private long _latest;
    private int _hasFailed;

    private NodeTime(TimeProvider application)
    {
        _application = application;
        _latest = application.GetTimestamp();
        TimestampFrequency = application.TimestampFrequency;
    }

    /// <summary>Reports the first failure; null for no report.</summary>
    public ILogger? Logger { get; set; }

    /// <summary>Whether this is the system's clock.</summary>
    public bool IsSystem => _application == System;

    public override TimeZoneInfo LocalTimeZone => _application.LocalTimeZone;

    public override long TimestampFrequency { get; }

    /// <summary>Wraps a clock once.</summary>
    public static NodeTime Of(TimeProvider time) => time as NodeTime ?? new NodeTime(time);

    /// <summary>Gets a timestamp as a time that is the same for all nodes of this process; null if the clock is the
    /// application's.</summary>
    public TimeSpan? ToShared(long timestamp) => IsSystem ? System.GetElapsedTime(s_sharedOrigin, timestamp) : null;

    public override long GetTimestamp()
    {
        if (_application == System)
        {
            return System.GetTimestamp();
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
            return System.GetUtcNow();
        }
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        dueTime = RoundUp(dueTime);
        period = RoundUp(period);
        AsyncFlowControl? flow = ExecutionContext.IsFlowSuppressed() ? null : ExecutionContext.SuppressFlow();
        try
        {
            ITimer timer = _application.CreateTimer(callback, state, dueTime, period);
            return _application == System ? timer : new SafeTimer(this, timer, callback, state);
        }
        catch (Exception exception)
        {
            Report(exception);
            return System.CreateTimer(callback, state, dueTime, period);
        }
        finally
        {
            flow?.Undo();
        }
    }

    private static TimeSpan RoundUp(TimeSpan time)
    {
        long rest = time.Ticks % TimeSpan.TicksPerMillisecond;
        return rest > 0 ? new TimeSpan(time.Ticks + TimeSpan.TicksPerMillisecond - rest) : time;
    }

    private void Report(Exception exception)
    {
        if (Logger is { } logger && Interlocked.Exchange(ref _hasFailed, 1) == 0)
        {
            NodeLog.ClockFailed(logger, exception);
        }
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
                _inner = System.CreateTimer(callback, state, dueTime, period);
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
