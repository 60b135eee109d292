using System.Diagnostics;
using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Records the trace activity and the duration metric of one run of a handler.</summary>
internal sealed class ObservedRun
{
    private readonly INodeLoop _loop;
    private readonly string _method;
    private readonly Activity? _activity;
    private readonly MonotonicTime _started;

    private ObservedRun(INodeLoop loop, string method, Activity? activity)
    {
        _loop = loop;
        _method = method;
        _activity = activity;
        _started = loop.Now;
    }

    /// <summary>Starts to observe a run. Returns null if neither traces nor metrics are collected.</summary>
    /// <param name="loop">The node's loop.</param>
    /// <param name="call">The call.</param>
    /// <param name="traceParent">See <see cref="CallOrigin"/>.</param>
    /// <param name="headers">The state and baggage of the caller's trace.</param>
    public static ObservedRun? Start(INodeLoop loop, in CallContext call, string traceParent, TraceHeaders? headers)
    {
        RuntimeDiagnostics.TraceEntriesOmitted(loop.MetricTag, headers?.OmittedEntries ?? 0);
        Activity? activity = Traces.StartHandler(call, traceParent, headers);
        return activity is null && !CallMetrics.AreHandlersTimed ? null : new ObservedRun(loop, call.Method, activity);
    }

    /// <summary>Records the exception that the handler threw.</summary>
    public void Fail(Exception exception) =>
        _activity?.SetStatus(ActivityStatusCode.Error, ExceptionText.NameOf(exception.GetType()));

    public void End(CallResult result)
    {
        CallMetrics.HandlerEnded(_loop.MetricTag, _method, _loop.Now - _started, result);
        Traces.End(_activity, result);
    }
}
