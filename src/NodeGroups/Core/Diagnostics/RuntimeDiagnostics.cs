using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>
/// Records the metrics of all nodes in the process. Listeners are application code, so their exceptions are logged, and
/// the node's loop leaves recording to the thread pool. Thread-safe.
/// </summary>
/// <remarks>
/// The instruments exist only while the process has nodes. .NET keeps a global list of instruments, which would
/// otherwise prevent unloading the assembly.
/// </remarks>
internal static class RuntimeDiagnostics
{
    private static readonly Lock s_lock = new();
    private static readonly HashSet<string> s_names = [];
    private static readonly ConcurrentDictionary<NodeId, NodeSeries> s_nodes = new();
    private static NodeInstruments? s_instruments;

    /// <summary>Gets the instruments; null without nodes.</summary>
    public static NodeInstruments? Instruments => Volatile.Read(ref s_instruments);

    /// <summary>Adds a node to the metrics.</summary>
    /// <returns>The tag that every measurement of the node carries. It comes last, as applications may read earlier
    /// tags by their position.</returns>
    public static KeyValuePair<string, object?> Add(IMeasuredNode node)
    {
        lock (s_lock)
        {
            KeyValuePair<string, object?> tag = new(NodeGroupsTelemetry.NodeTag, TakeName(node.Name));
            s_nodes[node.Id] = new NodeSeries(node, tag);
            if (s_instruments is null)
            {
                Guard(0, static _ => s_instruments = new NodeInstruments(s_nodes));
            }

            return tag;
        }
    }

    public static void Remove(NodeId node)
    {
        ListenerFailures.Remove(node);
        lock (s_lock)
        {
            if (!s_nodes.TryRemove(node, out NodeSeries? series))
            {
                return;
            }

            s_names.Remove((string)series.Tag.Value!);
            if (s_nodes.IsEmpty && s_instruments is { } last)
            {
                s_instruments = null;
                Guard(last, static instruments => instruments.Dispose());
            }
        }
    }

    public static void HandlerFailed(KeyValuePair<string, object?> node, string method)
    {
        if (Instruments is { HandlersFailed: { Enabled: true } failed })
        {
            Guard((failed, node, method), static run => run.failed.Add(
                1, new KeyValuePair<string, object?>(NodeGroupsTelemetry.MethodTag, run.method), run.node));
        }
    }

    public static void SubscriberFailed(KeyValuePair<string, object?> node, string topic)
    {
        if (Instruments is { SubscribersFailed: { Enabled: true } failed })
        {
            Guard((failed, node, topic), static run => run.failed.Add(
                1, new KeyValuePair<string, object?>(NodeGroupsTelemetry.TopicTag, run.topic), run.node));
        }
    }

    public static void TraceEntriesOmitted(KeyValuePair<string, object?> node, int count)
    {
        if (count > 0 && Instruments is { TraceEntriesOmitted: { Enabled: true } omitted })
        {
            Guard((omitted, node, count), static run => run.omitted.Add(run.count, run.node));
        }
    }

    /// <summary>Counts on the thread pool, because listeners must not run on the node's loop.</summary>
    public static void TraceEntriesOmittedOnLoop(KeyValuePair<string, object?> node, int count)
    {
        if (Instruments is { TraceEntriesOmitted.Enabled: true })
        {
            ThreadPool.UnsafeQueueUserWorkItem(
                static one => TraceEntriesOmitted(one.node, one.count), (node, count), preferLocal: false);
        }
    }

    /// <summary>
    /// Records a probe's round-trip time on the thread pool, because the node's loop calls this method.
    /// </summary>
    public static void ProbeAnswered(KeyValuePair<string, object?> node, TimeSpan roundTrip)
    {
        if (Instruments is { ProbeDuration: { Enabled: true } duration })
        {
            ThreadPool.UnsafeQueueUserWorkItem(
                static one => Record(one.Duration, one.RoundTrip, one.Node),
                (Duration: duration, RoundTrip: roundTrip, Node: node),
                preferLocal: false);
        }
    }

    public static void SpawnEnded(KeyValuePair<string, object?> node, TimeSpan took, string status) =>
        Record(Instruments?.SpawnDuration, took, new(NodeGroupsTelemetry.StatusTag, status), node);

    /// <summary>Records a duration, if anybody listens.</summary>
    public static void Record(
        Histogram<double>? histogram, TimeSpan value, params ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        if (histogram is { Enabled: true })
        {
            try
            {
                histogram.Record(value.TotalSeconds, tags);
            }
            catch (Exception exception)
            {
                ListenerFailures.Record(exception);
            }
        }
    }

    /// <summary>Runs code that calls listeners, and logs its exception instead of throwing.</summary>
    public static void Guard<T>(T state, Action<T> action)
    {
        try
        {
            action(state);
        }
        catch (Exception exception)
        {
            ListenerFailures.Record(exception);
        }
    }

    /// <summary>Returns the node's name, with a number if another node has it.</summary>
    private static string TakeName(string name)
    {
        string free = name;
        for (int i = 2; !s_names.Add(free); i++)
        {
            free = $"{name}#{i}";
        }

        return free;
    }
}
