using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>How much a publisher may have on its way before half of the members confirm it. The size follows the delay
/// of receipts, so queues stay short whatever the group can carry.</summary>
/// <remarks>Amounts are shares of what a node retains.</remarks>
/// <param name="smallest">The smallest window and step.</param>
internal sealed class SendWindow(double smallest)
{
    private const double Growth = 1.4;
    private const double Reduction = 0.7;

    /// <summary>What the first windows of all members make the whole group receive: 2,048 small rumors.</summary>
    private const double FirstShare = 1.0 / 8;

    /// <summary>The time that a step may spend in queues: far less than a probe has for its answer.</summary>
    private static readonly TimeSpan s_queueTime = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_shortestMemory = TimeSpan.FromMinutes(1);

    /// <summary>How long a size that the publisher has filled stays valid. Bursts with pauses between them would
    /// otherwise all start with the smallest steps, which need the most receipts.</summary>
    private static readonly TimeSpan s_filledMemory = TimeSpan.FromSeconds(5);

    private (double Size, MonotonicTime At) _filled;
    private TimeSpan? _shortest;
    private MonotonicTime _shortestAt;
    private TimeSpan _detour;
    private MonotonicTime _smallestUntil = MonotonicTime.Zero;

    /// <summary>Gets the size; 0 before the first <see cref="Restart"/>.</summary>
    public double Size { get; private set; }

    /// <summary>Gets the smallest window and step.</summary>
    public double Smallest => smallest;

    /// <summary>Gets the time that recent steps took.</summary>
    public TimeSpan StepTime { get; private set; }

    /// <summary>Gets the time that a step may take. It includes the shortest time seen, so that slow strategies and
    /// distant members keep their window.</summary>
    public TimeSpan Target => s_queueTime + (_shortest ?? TimeSpan.Zero) + _detour;

    /// <summary>Allows for a route that is longer than the one with the shortest time.</summary>
    /// <param name="hops">Its further hops.</param>
    /// <param name="latency">The time of one, which may include queues.</param>
    public void SetDetour(int hops, TimeSpan latency) =>
        _detour = hops * TimeSpan.Min(latency, (_shortest ?? TimeSpan.Zero) / 2);

    /// <summary>Sets the size for a publisher that starts, or has not used its window for a while.</summary>
    /// <param name="members">The number of members. All may start together without knowing of each other, and each
    /// rumor is work for each of them.</param>
    /// <param name="used">What it has published meanwhile.</param>
    /// <param name="now">The present time.</param>
    public void Restart(int members, double used, MonotonicTime now)
    {
        double proven = Math.Max(2 * used, now - _filled.At < s_filledMemory ? _filled.Size : 0);
        double size = Math.Max(Math.Max(smallest, proven), FirstShare / members / members);
        Size = Size == 0 ? size : Math.Min(Size, size);
    }

    /// <summary>Returns to the smallest window, and keeps it until a time.</summary>
    public void Shrink(MonotonicTime until) => (Size, _smallestUntil) = (smallest, until);

    /// <summary>Returns whether the window is kept small after <see cref="Shrink"/>.</summary>
    public bool IsShrunk(MonotonicTime now) => now < _smallestUntil;

    /// <summary>Records that the publisher waits for receipts. That proves the size unless they are late.</summary>
    public void OnFilled(MonotonicTime now) => _filled = (StepTime <= Target ? Size : 0, now);

    /// <summary>Grows or shrinks, as half of the members have confirmed a step.</summary>
    /// <param name="time">The time that it took.</param>
    /// <param name="ceiling">The largest size.</param>
    /// <param name="now">The present time.</param>
    public void OnConfirmed(TimeSpan time, double ceiling, MonotonicTime now)
    {
        // A longer time says something about the path only if this node's own window cannot have caused it.
        if (!(_shortest < time) || (Size <= smallest && now - _shortestAt >= s_shortestMemory))
        {
            (_shortest, _shortestAt) = (time, now);
        }

        StepTime = TimeSpan.Max(time, (0.75 * StepTime) + (0.25 * time));
        Size = Math.Max(smallest, Math.Min(ceiling, Size * (time <= Target && !IsShrunk(now) ? Growth : Reduction)));
    }
}
