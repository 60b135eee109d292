using System.Diagnostics.Metrics;
using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Records the duration and outcome of the application's calls and handlers as metrics, tagged by node.
/// Thread-safe.</summary>
/// <remarks>The tags of a measurement are on the stack: it allocates nothing.</remarks>
internal static class CallMetrics
{
    /// <summary>The library's only method without a reserved name. Its package can use only the public API.</summary>
    private const string FinishHubMethods = "signalr.finish-hub-methods";

    private static readonly KeyValuePair<string, object?> s_system =
        new(ConventionTags.CallSystem, ConventionTags.System);

    /// <summary>Gets whether anybody listens to the duration of calls that this process makes.</summary>
    public static bool AreCallsTimed =>
        RuntimeDiagnostics.Instruments is { } all && (all.CallDuration.Enabled || all.ClientCallDuration.Enabled);

    /// <summary>Gets whether anybody listens to the duration of handlers.</summary>
    public static bool AreHandlersTimed => RuntimeDiagnostics.Instruments?.ServerCallDuration.Enabled == true;

    public static void CallEnded(
        in KeyValuePair<string, object?> node, string method, TimeSpan took, CallResult result)
    {
        if (RuntimeDiagnostics.Instruments is { } instruments && IsOfApplication(method))
        {
            KeyValuePair<string, object?> status = new(NodeGroupsTelemetry.StatusTag, Enum.GetName(result));
            RuntimeDiagnostics.Record(instruments.CallDuration, took, status, node);
            Record(instruments.ClientCallDuration, node, method, took, result);
        }
    }

    public static void HandlerEnded(
        in KeyValuePair<string, object?> node, string method, TimeSpan took, CallResult result)
    {
        if (IsOfApplication(method))
        {
            Record(RuntimeDiagnostics.Instruments?.ServerCallDuration, node, method, took, result);
        }
    }

    /// <summary>
    /// Records a call that was refused before a handler ran. Listeners run on the thread pool, because the node's loop
    /// calls this method.
    /// </summary>
    /// <param name="node">The tag of the node.</param>
    /// <param name="method">The method that the caller named.</param>
    /// <param name="result">The reason.</param>
    /// <param name="hasHandler">Whether the node has the method. Other names must not create time series.</param>
    public static void Refused(KeyValuePair<string, object?> node, string method, CallResult result, bool hasHandler)
    {
        if (AreHandlersTimed && IsOfApplication(method))
        {
            ThreadPool.UnsafeQueueUserWorkItem(
                static call => HandlerEnded(call.Node, call.Method, TimeSpan.Zero, call.Result),
                (Node: node, Method: hasHandler ? method : ConventionTags.OtherMethod, Result: result),
                preferLocal: false);
        }
    }

    /// <summary>Returns whether a method runs the application's code. The library's own calls are not recorded, because
    /// its long polls would dominate every percentile.</summary>
    public static bool IsOfApplication(string method) =>
        ReservedNames.Contains(method) ? method == ReservedNames.InvokeCallback : method != FinishHubMethods;

    private static void Record(
        Histogram<double>? histogram,
        in KeyValuePair<string, object?> node,
        string method,
        TimeSpan took,
        CallResult result)
    {
        string? status = Enum.GetName(result);
        KeyValuePair<string, object?> methodTag = new(NodeGroupsTelemetry.MethodTag, method);
        KeyValuePair<string, object?> statusTag = new(ConventionTags.CallStatus, status);
        if (result == CallResult.Replied)
        {
            RuntimeDiagnostics.Record(histogram, took, s_system, methodTag, statusTag, node);
        }
        else
        {
            RuntimeDiagnostics.Record(
                histogram, took, s_system, methodTag, statusTag, new(ConventionTags.ErrorType, status), node);
        }
    }
}
