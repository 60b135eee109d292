namespace NodeGroups.Protocol;

/// <summary>
/// The formulas and argument checks that the gossip models behind <see cref="SpreadEstimate"/> share.
/// </summary>
internal static class SpreadMath
{
    /// <summary>The maximum number of rounds, or of steps in an iteration.</summary>
    public const int RoundLimit = 100_000;

    /// <summary>Below this mean number of uninformed nodes, e^(−γ), a spread counts as complete.</summary>
    public const double LeftOutLimit = 0.5614594835668851;

    /// <summary>Checks the arguments that all models have.</summary>
    /// <exception cref="ArgumentOutOfRangeException">One is out of its range.</exception>
    public static void Check(int nodes, int live, int fanout, double loss, int leastFanout = 0)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(nodes, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(live, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(live, nodes);
        ArgumentOutOfRangeException.ThrowIfLessThan(fanout, Math.Min(leastFanout, nodes - 1));
        ArgumentOutOfRangeException.ThrowIfGreaterThan(fanout, nodes - 1);
        ThrowUnlessShare(loss, nameof(loss));
    }

    /// <summary>Throws if a value is out of its range.</summary>
    public static void ThrowUnless<T>(bool holds, string name, T value)
    {
        if (!holds)
        {
            throw new ArgumentOutOfRangeException(name, value, "The value is out of range.");
        }
    }

    /// <summary>Throws unless a value is at least 0 and below 1.</summary>
    public static void ThrowUnlessShare(double share, string name) => ThrowUnless(share is >= 0 and < 1, name, share);

    /// <summary>Gets the number of live nodes, at least 1. The number of dead ones is rounded down.</summary>
    public static int Live(int nodes, double deadShare)
    {
        // In binary, 0.29 × 100 is a little below 29.
        double dead = nodes * deadShare * (1 + 1e-12);
        return Math.Max(1, nodes - (int)dead);
    }

    /// <summary>Gets the probability that one sender does not inform one other node in one round.</summary>
    public static double Missed(int nodes, int fanout, double loss) =>
        nodes > 1 ? 1 - ((1 - loss) * fanout / (nodes - 1)) : 1;

    /// <summary>Iterates an increasing map from 0 to its least fixed point.</summary>
    public static double FindFixedPoint(Func<double, double> map)
    {
        double value = 0;
        for (int i = 0; i < RoundLimit; i++)
        {
            double next = map(value);
            if (Math.Abs(next - value) <= 1e-15 * next)
            {
                return next;
            }

            value = next;
        }

        return value;
    }
}
