using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>
/// Tracks a node's rate-limited logs that have not yet reported how many entries they suppressed. The process may exit
/// before their timers fire, so the node flushes them at shutdown. Thread-safe.
/// </summary>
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

/// <summary>
/// Lets a <see cref="RateLimitedLog"/> find its node's <see cref="PendingCounts"/>. The node's clock implements this
/// interface, because every such log already has the clock.
/// </summary>
internal interface IHasPendingCounts
{
    PendingCounts PendingCounts { get; }
}
