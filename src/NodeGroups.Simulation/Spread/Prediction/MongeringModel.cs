using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>
/// Predicts the spread of a rumor under rumor mongering, in which nodes send in every round until they lose interest.
/// </summary>
internal static class MongeringModel
{
    /// <summary>The largest number of contacts until a node stops.</summary>
    public const int CountLimit = 1_000;

    /// <inheritdoc cref="SpreadEstimates.Mongering"/>
    public static SpreadEstimate Estimate(
        int nodes, int live, int fanout, double loss, bool usesFeedback, bool usesCoin, int k)
    {
        SpreadMath.Check(nodes, live, fanout, loss, leastFanout: 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(k, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(k, CountLimit);
        if (live == 1)
        {
            return new SpreadEstimate(1, 1, 0, 0, usesFeedback ? 0 : SendsOfOne(fanout, usesCoin, k));
        }

        double arrival = (1 - loss) * (live - 1) / (nodes - 1);
        double missed = Math.Log(SpreadMath.Missed(nodes, fanout, loss));
        double[] active = new double[usesCoin ? 1 : k];
        active[0] = 1.0 / live;
        double leftOut = 1 - active[0];
        double sends = 0;
        double? rounds = null;
        for (int round = 1; round < SpreadMath.RoundLimit && active.Sum() * live > 1e-6; round++)
        {
            double senders = active.Sum();
            sends += fanout * senders;
            double known = Math.Max(0, ((1 - leftOut) * live) - 1) / (live - 1);
            double counts = usesFeedback ? arrival * known : 1;
            double resets = usesFeedback ? arrival * (1 - known) : 0;
            Count(active, fanout, counts, resets, usesCoin ? 1.0 / k : 0);
            double next = leftOut * Math.Exp(live * senders * missed);
            active[0] += leftOut - next;
            leftOut = next;
            rounds ??= leftOut * live <= SpreadMath.LeftOutLimit ? round : null;
        }

        double extinction = usesFeedback ? 0 : Extinction(fanout, arrival, usesCoin, k);
        double reliability = (1 - extinction) * Math.Exp(-live * leftOut);
        sends = (sends * (1 - extinction)) + (extinction * SendsOfOne(fanout, usesCoin, k) / live);
        return new SpreadEstimate(reliability, 1 - leftOut, extinction, rounds, sends);
    }

    /// <summary>
    /// Applies one round of contacts to the shares of active nodes, which are indexed by their contact count. Nodes
    /// that pass the last count become inactive.
    /// </summary>
    private static void Count(double[] active, int contacts, double counts, double resets, double coin)
    {
        for (int contact = 0; contact < contacts; contact++)
        {
            if (coin > 0)
            {
                active[0] *= 1 - (counts * coin);
                continue;
            }

            double all = active.Sum();
            for (int count = active.Length - 1; count >= 0; count--)
            {
                double here = active[count] * (1 - counts - resets);
                active[count] = here + (count == 0 ? resets * all : counts * active[count - 1]);
            }
        }
    }

    private static double SendsOfOne(int fanout, bool usesCoin, int k) => usesCoin
        ? fanout / (1 - Math.Pow(1 - (1.0 / k), fanout))
        : fanout * Math.Ceiling((double)k / Math.Max(1, fanout));

    /// <summary>Gets the probability that a rumor dies out early when nodes get no feedback.</summary>
    private static double Extinction(int fanout, double arrival, bool usesCoin, int k)
    {
        double stays = usesCoin ? Math.Pow(1 - (1.0 / k), fanout) : 0;
        double rounds = Math.Ceiling((double)k / Math.Max(1, fanout));
        if (arrival * fanout * (usesCoin ? 1 / (1 - stays) : rounds) <= 1)
        {
            return 1;
        }

        return SpreadMath.FindFixedPoint(extinct =>
        {
            double once = Math.Pow(1 - arrival + (arrival * extinct), fanout);
            return usesCoin ? once * (1 - stays) / (1 - (stays * once)) : Math.Pow(once, rounds);
        });
    }
}
