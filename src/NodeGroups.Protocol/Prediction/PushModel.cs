namespace NodeGroups.Protocol;

/// <summary>
/// Predicts the spread of a rumor when each node sends it once to uniformly random targets (infect-and-die push).
/// </summary>
internal static class PushModel
{
    private const int ChainFanoutLimit = 64;

    /// <inheritdoc cref="SpreadEstimate.Push"/>
    public static SpreadEstimate Estimate(int nodes, int live, int fanout, double loss)
    {
        SpreadMath.Check(nodes, live, fanout, loss);
        double missed = SpreadMath.Missed(nodes, fanout, loss);
        double LeftOut(double leftOut) => Math.Exp(live * (1 - leftOut) * Math.Log(missed));
        double coverage = 1 - SpreadMath.FindFixedPoint(LeftOut);
        IReadOnlyList<double>? sizes = nodes <= PushChain.NodeLimit && fanout <= ChainFanoutLimit
            ? PushChain.FinalSizes(nodes, live, fanout, loss)
            : null;
        double reliability = sizes?[live] ?? Math.Exp(-live * Math.Pow(missed, live - 1));
        double arrival = (1 - loss) * live / nodes;
        double extinction = SpreadMath.FindFixedPoint(extinct => Math.Pow(1 - arrival + (arrival * extinct), fanout));
        double informed = sizes?.Select((chance, size) => chance * size).Sum() / live
            ?? (coverage * (1 - extinction)) + (extinction / live);
        return new SpreadEstimate(
            Math.Min(1, reliability), coverage, extinction, Rounds(live, LeftOut), fanout * informed);
    }

    /// <inheritdoc cref="SpreadEstimate.TargetsFor"/>
    public static int TargetsFor(int nodes, int live, double loss, double reliability)
    {
        SpreadMath.Check(nodes, live, 0, loss);
        SpreadMath.ThrowUnless(reliability is > 0 and < 1, nameof(reliability), reliability);
        double target = -Math.Log(reliability);
        int fanout = Math.Min(1, nodes - 1);
        while (fanout < nodes - 1 && live * Math.Pow(SpreadMath.Missed(nodes, fanout, loss), live - 1) > target)
        {
            fanout++;
        }

        return fanout;
    }

    /// <summary>Counts the rounds until every node is informed on average; null if that does not happen.</summary>
    private static double? Rounds(int live, Func<double, double> map)
    {
        double leftOut = 1 - (1.0 / live);
        for (int round = 0; round < SpreadMath.RoundLimit; round++)
        {
            if (leftOut * live <= SpreadMath.LeftOutLimit)
            {
                return round;
            }

            double next = map(leftOut);
            if (next >= leftOut)
            {
                return null;
            }

            leftOut = next;
        }

        return null;
    }
}
