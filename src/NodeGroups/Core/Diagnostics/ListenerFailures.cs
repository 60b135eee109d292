using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>Logs the exceptions that the application's metric and trace listeners throw. A listener belongs to the
/// process, so each running node logs them, at most once per minute. Thread-safe.</summary>
internal static class ListenerFailures
{
    private static readonly ConcurrentDictionary<NodeId, Target> s_nodes = new();

    public static void Add(NodeId node, ILogger logger, TimeProvider time)
    {
        RateLimitedLog limit = new(
            time,
            count => NodeLog.NoticesLeftOut(logger, count, "failed metrics or trace listeners"),
            limit: 1,
            TimeSpan.FromMinutes(1));
        s_nodes[node] = new Target(logger, limit);
    }

    public static void Remove(NodeId node) => s_nodes.TryRemove(node, out _);

    /// <summary>Never throws, because a listener must not affect the measured operation.</summary>
    public static void Record(Exception exception)
    {
        try
        {
            foreach ((_, Target node) in s_nodes)
            {
                if (node.Limit.TryAcquire())
                {
                    NodeLog.ListenerFailed(node.Logger, exception);
                }
            }
        }
        catch (OutOfMemoryException)
        {
            // If the listener keeps failing, a later call logs it.
        }
    }

    private sealed record Target(ILogger Logger, RateLimitedLog Limit);
}
