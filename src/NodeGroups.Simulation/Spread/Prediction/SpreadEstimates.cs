using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>Computes a <see cref="SpreadEstimate"/> for the strategies that nodes never need to predict. Experiments
/// and tests compare it with simulated runs.</summary>
internal static class SpreadEstimates
{
    /// <summary>Estimates an infect-forever push to uniform targets. It reaches all nodes.</summary>
    /// <param name="nodes">All nodes, dead ones included; at least 1.</param>
    /// <param name="live">The live nodes, the origin included: 1 to <paramref name="nodes"/>.</param>
    /// <param name="fanout">The distinct targets of one node in each round: 1 to <paramref name="nodes"/> −
    /// 1.</param>
    /// <param name="loss">The probability that a message is lost: at least 0 and below 1.</param>
    /// <returns>The estimate. The number of copies is accurate to within 15 %, but is 20 % too low for two partners
    /// among four nodes.</returns>
    /// <exception cref="ArgumentOutOfRangeException">An argument is out of its range.</exception>
    public static SpreadEstimate PushForever(int nodes, int live, int fanout, double loss) =>
        ExchangeModel.Estimate(nodes, live, fanout, loss, pushes: true, pulls: false);

    /// <summary>Estimates a pull: each uninformed node queries uniform partners in each round until it has the rumor.
    /// It reaches all nodes.</summary>
    /// <param name="nodes">All nodes, dead ones included; at least 1.</param>
    /// <param name="live">The live nodes, the origin included: 1 to <paramref name="nodes"/>.</param>
    /// <param name="fanout">The distinct partners of one node in each round: 1 to <paramref name="nodes"/> −
    /// 1.</param>
    /// <param name="loss">The probability that a message is lost: at least 0 and below 1.</param>
    /// <returns>The estimate.</returns>
    /// <exception cref="ArgumentOutOfRangeException">An argument is out of its range.</exception>
    /// <remarks>
    /// A request and its reply must both arrive. Without dead nodes, each round changes the uninformed share u to u (1
    /// − q² (1 − u))^f, for fan-out f and q = 1 − loss (Karp, Schindelhauer, Shenker and Vöcking, 2000).
    /// </remarks>
    public static SpreadEstimate Pull(int nodes, int live, int fanout, double loss) =>
        ExchangeModel.Estimate(nodes, live, fanout, loss, pushes: false, pulls: true);

    /// <summary>Estimates a push-pull: in each round all nodes contact uniform partners, send what they have and
    /// request what they lack. It reaches all nodes.</summary>
    /// <param name="nodes">All nodes, dead ones included; at least 1.</param>
    /// <param name="live">The live nodes, the origin included: 1 to <paramref name="nodes"/>.</param>
    /// <param name="fanout">The distinct partners of one node in each round: 1 to <paramref name="nodes"/> −
    /// 1.</param>
    /// <param name="loss">The probability that a message is lost: at least 0 and below 1.</param>
    /// <returns>The estimate.</returns>
    /// <exception cref="ArgumentOutOfRangeException">An argument is out of its range.</exception>
    /// <remarks>Karp, Schindelhauer, Shenker and Vöcking, 2000.</remarks>
    public static SpreadEstimate PushPull(int nodes, int live, int fanout, double loss) =>
        ExchangeModel.Estimate(nodes, live, fanout, loss, pushes: true, pulls: true);

    /// <summary>
    /// Estimates an anti-entropy that informed nodes start: they send digests to uniform partners for a number of
    /// rounds, and a partner that lacks the rumor pulls it.
    /// </summary>
    /// <param name="nodes">All nodes, dead ones included; at least 1.</param>
    /// <param name="live">The live nodes, the origin included: 1 to <paramref name="nodes"/>.</param>
    /// <param name="fanout">The distinct partners of one node in each round: 1 to <paramref name="nodes"/> −
    /// 1.</param>
    /// <param name="loss">The probability that a message is lost: at least 0 and below 1.</param>
    /// <param name="activeRounds">The number of rounds in which an informed node sends digests; at least 1.</param>
    /// <returns>The estimate. Its rounds are rounds of digests, and its sends are the pulled payloads.</returns>
    /// <exception cref="ArgumentOutOfRangeException">An argument is out of its range.</exception>
    /// <remarks>Digest, pull and payload must arrive; Demers et al., 1987.</remarks>
    public static SpreadEstimate AntiEntropy(int nodes, int live, int fanout, double loss, int activeRounds) =>
        ExchangeModel.AntiEntropy(nodes, live, fanout, loss, activeRounds);

    /// <summary>Estimates rumor mongering: a node sends to uniform targets in each round until it loses
    /// interest.</summary>
    /// <param name="nodes">All nodes, dead ones included; at least 1.</param>
    /// <param name="live">The live nodes, the origin included: 1 to <paramref name="nodes"/>.</param>
    /// <param name="fanout">The distinct targets of one node in each round: 1 to <paramref name="nodes"/> −
    /// 1.</param>
    /// <param name="loss">The probability that a message is lost: at least 0 and below 1.</param>
    /// <param name="usesFeedback">Whether only contacts with nodes that knew the rumor before the round count.</param>
    /// <param name="usesCoin">Whether a node stops with probability 1/k after each counted contact. Otherwise it stops
    /// after k counted contacts, which must be consecutive if there is feedback.</param>
    /// <param name="k">How soon a node loses interest; 1 to 1,000.</param>
    /// <returns>The estimate. Below 100 nodes it is too high.</returns>
    /// <exception cref="ArgumentOutOfRangeException">An argument is out of its range.</exception>
    /// <remarks>
    /// The model iterates difference equations for the mean. For short rounds, they approach the equations of Demers et
    /// al. (1987): with feedback and a coin, the missed share solves s = e^(−(k+1)(1−s)). A contact with an uninformed
    /// node resets the count, and a message that is lost or goes to a dead node changes nothing. Without feedback, a
    /// rumor can die out among the first few nodes. That probability solves x = E[(1 − a + a x)^m], where m is the
    /// number of copies that a node sends.
    /// </remarks>
    public static SpreadEstimate Mongering(
        int nodes, int live, int fanout, double loss, bool usesFeedback, bool usesCoin, int k) =>
        MongeringModel.Estimate(nodes, live, fanout, loss, usesFeedback, usesCoin, k);

    /// <summary>
    /// Estimates the eager phase of Plumtree once its tree is complete: one copy along each link of the tree, which
    /// spans the live nodes, and one to each dead neighbour.
    /// </summary>
    /// <param name="nodes">All nodes, dead ones included; at least 1.</param>
    /// <param name="live">The live nodes, the origin included: 1 to <paramref name="nodes"/>.</param>
    /// <param name="links">The links of a node in the overlay; at least 2.</param>
    /// <param name="loss">The probability that a message is lost: at least 0 and below 1.</param>
    /// <returns>
    /// The estimate, for a tree of shortest paths in a random regular overlay. With latencies that vary the tree is a
    /// few hops deeper.
    /// </returns>
    /// <exception cref="ArgumentOutOfRangeException">An argument is out of its range.</exception>
    public static SpreadEstimate Plumtree(int nodes, int live, int links, double loss) =>
        PlumtreeModel.Estimate(nodes, live, links, loss);
}
