using System.Diagnostics;

namespace NodeGroups.Runtime;

/// <summary>The text that travels with a call: its trace context, and whether a handler makes the call.</summary>
/// <remarks>The W3C format starts with its version, <c>00</c>. Calls of handlers have <c>01</c> there, and nothing else
/// without a trace. Older nodes read the same trace from it.</remarks>
internal static class CallOrigin
{
    private const string HandlerMark = "01";

    /// <summary>Returns the text of a call that the running code makes.</summary>
    public static string Write(bool isFromHandler)
    {
        string trace = Activity.Current switch
        {
            PassingTrace { ParentId: { } caller } => caller,
            { IdFormat: ActivityIdFormat.W3C, Id: { } id } => id,
            _ => string.Empty,
        };
        return !isFromHandler ? trace
            : trace.Length == 0 ? HandlerMark
            : string.Concat(HandlerMark, trace.AsSpan(HandlerMark.Length));
    }

    /// <summary>Returns whether a handler made the call.</summary>
    public static bool IsFromHandler(string origin) => origin.StartsWith(HandlerMark, StringComparison.Ordinal);
}
