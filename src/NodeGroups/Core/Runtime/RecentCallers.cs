using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Remembers which nodes called the application's handlers in the last second, so that this node can notify
/// those callers when it shuts down. Also counts calls to the library's own handlers. Thread-safe.</summary>
internal sealed class RecentCallers(INodeLoop loop, NodeId self)
{
    private const int CallerLimit = 4096;
    private static readonly TimeSpan s_window = LostPeers.RecentCallerWindow;

    private readonly Lock _lock = new();
    private readonly Dictionary<NodeId, (Peer Caller, MonotonicTime Last)> _callers = [];
    private MonotonicTime _cleanedAt;

    /// <summary>The last recorded caller and batch time, so that a burst of calls takes the lock only once.</summary>
    private (NodeId Caller, MonotonicTime At) _latest;

    public long LibraryCalls { get; private set; }

    public IReadOnlyList<Peer> Recent
    {
        get
        {
            lock (_lock)
            {
                MonotonicTime now = loop.Now;
                return [.. _callers.Values.Where(one => now - one.Last < s_window).Select(static one => one.Caller)];
            }
        }
    }

    /// <summary>Records a call. This runs on the node's loop, so a full table is cleaned at most once a
    /// second.</summary>
    public void Record(in Peer caller, string method)
    {
        if (ReservedNames.Contains(method))
        {
            LibraryCalls++;
            return;
        }

        MonotonicTime now = loop.BatchStarted;
        if (_latest == (caller.Id, now) || caller.Id == self)
        {
            return;
        }

        _latest = (caller.Id, now);
        lock (_lock)
        {
            if (_callers.Count >= CallerLimit && now - _cleanedAt >= s_window)
            {
                _cleanedAt = now;
                foreach ((NodeId id, (_, MonotonicTime last)) in _callers)
                {
                    if (now - last >= s_window)
                    {
                        _callers.Remove(id);
                    }
                }
            }

            if (_callers.Count < CallerLimit || _callers.ContainsKey(caller.Id))
            {
                _callers[caller.Id] = (caller, now);
            }
        }
    }
}
