using System.Numerics;
using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// Measures the rate of rumors, and selects the sample of rumors that may change Plumtree's links. The sample is so
/// sparse that a selected rumor has usually reached all members before the next is published.
/// </summary>
/// <remarks>
/// A rumor is selected if its hash ends in enough zero bits. The higher the rate, the more bits are required. For
/// example, if 8 rumors arrive within Plumtree's wait for an announced rumor, four zero bits select one rumor in 16.
/// Nodes that measure different rates select a subset or superset of each other's samples.
/// </remarks>
internal sealed class RumorRateSampler
{
    private const int Weight = 16;
    private const ulong LargestSamplePeriod = 65_536;
    private const long LongestTicks = 10 * TimeSpan.TicksPerSecond;
    private const long FastTicks = 5 * TimeSpan.TicksPerMillisecond;
    private long _intervalTicks = LongestTicks;
    private MonotonicTime _last;

    /// <summary>Gets a value indicating whether rumors arrive less than 5 ms apart on average.</summary>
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
    /// <param name="span">The time in which at most about one rumor should be selected.</param>
    public bool IsSelected(in RumorId rumor, TimeSpan span) => (RumorHash.Of(rumor) & MaskFor(span)) == 0;

    /// <summary>
    /// Counts consecutive rumors up to and including the first selected rumor; all if none is selected.
    /// </summary>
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

    /// <summary>Updates the moving average of the interval between rumors.</summary>
    /// <remarks>
    /// After an idle period, the average adapts faster. With the usual weight, it would take a hundred rumors to detect
    /// a stream, and all of them would be selected.
    /// </remarks>
    private void Add(long passed) =>
        _intervalTicks += (passed - _intervalTicks) / (_intervalTicks > Weight * Math.Max(passed, FastTicks) ? 2 : Weight);

    private ulong MaskFor(TimeSpan span)
    {
        ulong inSpan = (ulong)(span.Ticks / Math.Max(1, _intervalTicks));
        return inSpan == 0 ? 0 : BitOperations.RoundUpToPowerOf2(Math.Min(2 * inSpan, LargestSamplePeriod)) - 1;
    }
}
