using System.Numerics;
using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// Measures the rate of rumors and selects few enough of them that one has mostly arrived everywhere before the next
/// selected one is published. All nodes select alike.
/// </summary>
/// <remarks>
/// Selected is a rumor whose hash ends in as many zero bits as make one of about twice the number of rumors in the time
/// span. Nodes with different measurements select some more or fewer, never others.
/// </remarks>
internal sealed class RumorPace
{
    private const int Weight = 16;
    private const ulong Most = 65_536;
    private const long LongestTicks = 10 * TimeSpan.TicksPerSecond;
    private const long FastTicks = 5 * TimeSpan.TicksPerMillisecond;
    private long _intervalTicks = LongestTicks;
    private MonotonicTime _last;

    /// <summary>Gets a value indicating whether rumors follow each other within few milliseconds.</summary>
    public bool IsFast => _intervalTicks < FastTicks;

    /// <summary>Counts new rumors.</summary>
    public void OnRumors(int count, MonotonicTime now)
    {
        long passed = Math.Min((now - _last).Ticks, LongestTicks);
        Add(passed);
        for (int i = 1; i < count && _intervalTicks >= Weight; i++)
        {
            Add(passed: 0);
        }

        _last = now;
    }

    /// <summary>Returns whether a rumor is selected.</summary>
    /// <param name="rumor">The rumor.</param>
    /// <param name="span">The time in which at most about one rumor is to be selected.</param>
    public bool IsSelected(in RumorId rumor, TimeSpan span) => (RumorHash.Of(rumor) & MaskFor(span)) == 0;

    /// <summary>Counts consecutive rumors up to the first selected one; all if there is none.</summary>
    public int CountUntilSelected(in RumorId first, int count, TimeSpan span)
    {
        ulong mask = MaskFor(span);
        int passed = 0;
        while (passed < count - 1
            && (RumorHash.Of(first with { Sequence = first.Sequence + (ulong)passed }) & mask) != 0)
        {
            passed++;
        }

        return passed + 1;
    }

    /// <remarks>After a rest, the usual weight would need a hundred rumors to notice a stream, and would select them all.</remarks>
    private void Add(long passed) =>
        _intervalTicks += (passed - _intervalTicks) / (_intervalTicks > Weight * Math.Max(passed, FastTicks) ? 2 : Weight);

    private ulong MaskFor(TimeSpan span)
    {
        ulong inSpan = (ulong)(span.Ticks / Math.Max(1, _intervalTicks));
        return inSpan == 0 ? 0 : BitOperations.RoundUpToPowerOf2(Math.Min(2 * inSpan, Most)) - 1;
    }
}
