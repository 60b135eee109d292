using System.Diagnostics;

namespace NodeGroups.Runtime;

/// <summary>
/// Propagates a caller's trace through a handler or subscriber that is not traced itself. This activity is never
/// exported, so outgoing calls name the caller's activity as their parent.
/// </summary>
internal sealed class PropagatedTrace : Activity
{
    private PropagatedTrace(string method)
        : base(method)
    {
        IsAllDataRequested = false;
    }

    public static PropagatedTrace Start(string method, ActivityContext caller)
    {
        PropagatedTrace activity = new(method);
        if (caller != default)
        {
            activity.SetParentId(caller.TraceId, caller.SpanId, caller.TraceFlags);
            activity.TraceStateString = caller.TraceState;
        }

        RuntimeDiagnostics.Guard(activity, static one => one.Start());
        return activity;
    }
}
