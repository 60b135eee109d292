using System.Diagnostics;

namespace NodeGroups.Runtime;

/// <summary>The trace of a caller in a handler that is not traced. Calls of the handler name the caller's activity as
/// their parent: this one is never exported.</summary>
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
