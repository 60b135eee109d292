using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>The logs of a node that have yet to report suppressed lines. The process may end before their timers fire,
/// so a stopping node flushes them. Thread-safe.</summary>
internal sealed class PendingCounts
{
    private readonly Lock _lock = new();
    private readonly List<RateLimitedLog> _logs = [];

    public void Add(RateLimitedLog log)
    {
        lock (_lock)
        {
            _logs.Add(log);
        }
    }

    public void Remove(RateLimitedLog log)
    {
        lock (_lock)
        {
            _logs.Remove(log);
        }
    }

    public void Flush()
    {
        RateLimitedLog[] logs;
        lock (_lock)
        {
            logs = [.. _logs];
        }

        foreach (RateLimitedLog log in logs)
        {
            log.Flush();
        }
    }
}

/// <summary>The clock of a node. Every <see cref="RateLimitedLog"/> has it, and so finds the node's pending
/// counts.</summary>
internal interface IHasPendingCounts
{
    PendingCounts PendingCounts { get; }
}
