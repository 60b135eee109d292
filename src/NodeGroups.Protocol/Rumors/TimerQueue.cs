using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The timers that a gossip strategy has set. Timers with the same due time run in the order in which they
/// were set.</summary>
internal sealed class TimerQueue
{
    /// <summary>The largest number of timers.</summary>
    public const int Limit = 65_536;

    private readonly PriorityQueue<RumorId, (long Ticks, ulong Order)> _queue = new();
    private ulong _order;

    public int Count => _queue.Count;

    /// <summary>Gets the time of the first timer.</summary>
    public MonotonicTime Next => _queue.TryPeek(out _, out (long Ticks, ulong Order) next)
        ? MonotonicTime.FromOrigin(new TimeSpan(next.Ticks))
        : MonotonicTime.Never;

    /// <summary>Sets a timer.</summary>
    /// <returns>False if there are too many.</returns>
    public bool TryAdd(in RumorId rumor, MonotonicTime time)
    {
        if (_queue.Count >= Limit)
        {
            return false;
        }

        _queue.Enqueue(rumor, (time.Ticks, _order++));
        return true;
    }

    /// <summary>Takes the first timer that is due.</summary>
    public bool TryTake(MonotonicTime now, out RumorId rumor)
    {
        rumor = default;
        return Next <= now && _queue.TryDequeue(out rumor, out _);
    }

    public void Clear() => _queue.Clear();
}
