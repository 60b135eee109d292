using Microsoft.Extensions.Logging;
using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>Logs handler invocations that failed or did not run, with rate limits. Never throws. Thread-safe.</summary>
internal sealed class InvocationLog(INodeLoop loop, ILogger logger, TimeProvider timeProvider)
{
    private readonly RateLimitedLog _failures = new(timeProvider, left => CallLog.FailuresLeftOut(logger, left));
    private readonly RateLimitedLog _drops =
        new(timeProvider, left => CallLog.DropsLeftOut(logger, left), limit: 1, TimeSpan.FromSeconds(10));
    private readonly RateLimitedLog _lateFailures =
        new(timeProvider, left => CallLog.LateFailuresLeftOut(logger, left), limit: 3, TimeSpan.FromMinutes(1));

    /// <summary>Counts and logs a handler that threw.</summary>
    public void Failed(in CallContext context, Exception exception)
    {
        RuntimeDiagnostics.HandlerFailed(loop.MetricTag, context.Method);
        if (_failures.TryAcquire())
        {
            CallLog.HandlerFailed(logger, context.Method, context.Caller, exception);
        }
    }

    /// <summary>Logs a handler that threw after its call was cancelled. That is no warning, because a quorum cancels
    /// handlers in healthy programs, and some database drivers report a cancellation with their own
    /// exception.</summary>
    public void FailedAfterCancellation(in CallContext context, Exception exception)
    {
        if (_lateFailures.TryAcquire())
        {
            CallLog.HandlerFailedLate(logger, context.Method, context.Caller, exception);
        }
    }

    public void Refused(in CallContext context, string problem, Exception? exception)
    {
        if (_failures.TryAcquire())
        {
            CallLog.Refused(logger, context.Method, context.Caller, problem, exception);
        }
    }

    /// <summary>Logs a gossiped invocation that did not run. No caller waits for its outcome.</summary>
    public void Dropped(in CallContext context, string problem)
    {
        if (_drops.TryAcquire())
        {
            CallLog.Dropped(logger, context.Method, context.Group, context.Caller, problem);
        }
    }

    /// <summary>Logs a call that was cancelled while it waited for a slot.</summary>
    public void HadNoSlot(in CallContext context, int running, int waiting)
    {
        if (_drops.TryAcquire())
        {
            CallLog.HadNoPlace(logger, context.Method, context.Caller, running, waiting);
        }
    }
}
