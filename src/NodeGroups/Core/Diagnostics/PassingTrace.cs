using System.Diagnostics;

namespace NodeGroups.Runtime;

/// <summary>
/// Propagates a caller's trace through a handler or subscriber that is not traced itself. This activity is never
/// exported, so outgoing calls name the caller's activity as their parent.
/// </summary>
internal sealed class PassingTrace : Activity
{
    private PassingTrace(string method)
        : base(method)
    {
        IsAllDataRequested = false;
    }

    public static PassingTrace Start(string method, ActivityContext caller)
    {
        PassingTrace passing = new(method);
        passing.SetParentId(caller.TraceId, caller.SpanId, caller.TraceFlags);
        RuntimeDiagnostics.Guard(passing, static one => one.Start());
        return passing;
    }
}
