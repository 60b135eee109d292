namespace NodeGroups.Runtime;

/// <summary>How full a subscription's buffer is when it holds publishers, as a share of its limits.</summary>
/// <remarks>After a burst, thousands of messages were under way when the hold began, and a slow reader needs minutes to
/// get back to the usual mark. So the mark rises to what the buffer has, and then sinks by half of what is read.
/// Publishers continue at half the reader's pace meanwhile. Only one thread at a time may call
/// <see cref="Follow"/>.</remarks>
internal sealed class HoldMark
{
    public const double Usual = 0.75;

    /// <summary>By then, publishers have shrunk their windows, and another burst does not follow.</summary>
    private static readonly TimeSpan s_longHold = TimeSpan.FromSeconds(1.5);

    private double _level = Usual;
    private double _lastFill;

    public double Level => Volatile.Read(ref _level);

    /// <summary>Moves the mark, after the reader has advanced during a hold.</summary>
    /// <param name="fill">How full the buffer is.</param>
    /// <param name="held">How long the hold has lasted.</param>
    /// <param name="hasRoom">Whether the buffer could take another burst, since released publishers send one.</param>
    public void Follow(double fill, TimeSpan held, bool hasRoom)
    {
        double level = _level > Usual ? _level - (Math.Max(0, _lastFill - fill) / 2)
            : held >= s_longHold && hasRoom ? fill
            : Usual;
        _lastFill = fill;
        Volatile.Write(ref _level, Math.Max(Usual, level));
    }

    /// <summary>Returns to the usual mark if the reader has worked the burst off.</summary>
    public void ResetBelowUsual(double fill)
    {
        if (Level > Usual && fill < Usual)
        {
            Volatile.Write(ref _level, Usual);
        }
    }
}
