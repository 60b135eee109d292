namespace NodeGroups.Runtime;

/// <summary>The fill level, as a fraction of a subscription's buffer limits, at which the subscription holds (pauses)
/// publishers.</summary>
/// <remarks>After a burst, thousands of messages are still in flight when a hold starts, and a slow reader can need
/// minutes to get back to the default of 75%. So during a long hold, if the buffer could take another burst, the
/// threshold rises to the current fill level, and then falls by half of what is read. For example, if the buffer drains
/// from 200% to 180%, the threshold falls to 190%. Publishers thus continue at half the reader's rate. Only one thread
/// at a time may call <see cref="Follow"/>.</remarks>
internal sealed class HoldThreshold
{
    public const double DefaultLevel = 0.75;

    /// <summary>After a hold this long, publishers have shrunk their send windows, so no second burst
    /// follows.</summary>
    private static readonly TimeSpan s_longHoldDuration = TimeSpan.FromSeconds(1.5);

    private double _level = DefaultLevel;
    private double _lastFill;

    public double Level => Volatile.Read(ref _level);

    /// <summary>Adjusts the threshold after the reader has advanced during a hold.</summary>
    /// <param name="fill">How full the buffer is.</param>
    /// <param name="held">How long the hold has lasted.</param>
    /// <param name="hasCapacity">Whether the buffer could take another burst, since released publishers send
    /// one.</param>
    public void Follow(double fill, TimeSpan held, bool hasCapacity)
    {
        double level = _level > DefaultLevel ? _level - (Math.Max(0, _lastFill - fill) / 2)
            : held >= s_longHoldDuration && hasCapacity ? fill
            : DefaultLevel;
        _lastFill = fill;
        Volatile.Write(ref _level, Math.Max(DefaultLevel, level));
    }

    /// <summary>Restores the default threshold once the buffer has drained below it.</summary>
    public void ResetIfBelowDefault(double fill)
    {
        if (Level > DefaultLevel && fill < DefaultLevel)
        {
            Volatile.Write(ref _level, DefaultLevel);
        }
    }
}
