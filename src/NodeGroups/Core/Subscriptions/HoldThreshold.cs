namespace NodeGroups.Runtime;

/// <summary>The fill level, as a fraction of a subscription's buffer limits, at which the subscription holds (pauses)
/// publishers.</summary>
/// <remarks>
/// The default is 75%. But thousands of messages may still be in flight when a hold starts, and they fill the buffer
/// beyond 100%. Publishers could then wait for minutes, until a slow reader is back at 75%.
/// <para>So during a long hold, the threshold rises to the current fill level, provided that the buffer could take
/// another burst. It then falls by half of what is read, so publishers continue at half the reader's rate. For example,
/// if the buffer drains from 200% to 180%, the threshold falls to 190%.</para>
/// <para>Only one thread at a time may call <see cref="Follow"/>.</para>
/// </remarks>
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
