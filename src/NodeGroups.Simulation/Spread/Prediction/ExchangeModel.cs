using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>
/// Predicts the spread of a rumor when nodes push it to, or pull it from, random partners in every round. This is the
/// model behind the estimates of push-forever, pull, push-pull and anti-entropy.
/// </summary>
internal static class ExchangeModel
{
    private const double Negligible = 1e-6;

    /// <summary>Estimates push, pull or both.</summary>
    /// <param name="nodes">All nodes, dead ones included; at least 1.</param>
    /// <param name="live">The live nodes, the origin included.</param>
    /// <param name="fanout">The distinct partners of one node in each round.</param>
    /// <param name="loss">The probability that a message is lost.</param>
    /// <param name="pushes">Whether nodes send what they have to their partners.</param>
    /// <param name="pulls">Whether nodes request what they lack from their partners.</param>
    public static SpreadEstimate Estimate(int nodes, int live, int fanout, double loss, bool pushes, bool pulls)
    {
        SpreadMath.Check(nodes, live, fanout, loss, leastFanout: 1);
        double arrival = 1 - loss;
        double missed = Math.Log(SpreadMath.Missed(nodes, fanout, loss));
        double leftOut = 1 - (1.0 / live);
        double sends = 0;
        int rounds = 0;
        for (int round = 0; leftOut * live > Negligible && round < SpreadMath.RoundLimit; round++)
        {
            rounds += leftOut * live > SpreadMath.LeftOutLimit ? 1 : 0;
            double informed = (1 - leftOut) * live;

            // Pushes continue while any node lacks the rumor. The number of such nodes is nearly binomial.
            double ends = Math.Pow(Math.Max(0, 1 - (leftOut * live / (live - 1))), live - 1);
            sends += pushes ? (1 - ends) * fanout * informed / live : 0;
            sends += pulls ? fanout * leftOut * arrival * informed / (nodes - 1) : 0;

            // This is exact for one partner, and for one informed node.
            double answered = arrival * arrival * Math.Max(fanout, informed) / (nodes - 1);
            leftOut *= (pulls ? Math.Pow(Math.Max(0, 1 - answered), Math.Min(fanout, informed)) : 1)
                * (pushes ? Math.Exp(informed * missed) : 1);
        }

        return new SpreadEstimate(1, 1, 0, rounds < SpreadMath.RoundLimit ? rounds : null, sends);
    }

    /// <inheritdoc cref="SpreadEstimates.AntiEntropy"/>
    public static SpreadEstimate AntiEntropy(int nodes, int live, int fanout, double loss, int activeRounds)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(activeRounds, 1);
        SpreadMath.Check(nodes, live, fanout, loss, leastFanout: 1);

        // Anti-entropy is modelled as a push that stops after a fixed number of contacts, each of which needs three
        // messages.
        int contacts = (int)Math.Clamp((long)activeRounds * fanout, 1, MongeringModel.CountLimit);
        SpreadEstimate push = MongeringModel.Estimate(
            nodes, live, fanout, 1 - Math.Pow(1 - loss, 3), usesFeedback: false, usesCoin: false, contacts);
        double leftOut = 1 - push.Coverage;
        return new SpreadEstimate(
            Math.Exp(-live * leftOut), push.Coverage, 0, push.Rounds, (1 - leftOut - (1.0 / live)) / (1 - loss));
    }
}
