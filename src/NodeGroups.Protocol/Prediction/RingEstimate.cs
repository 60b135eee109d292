using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// The predicted reach and cost of a rumor that each member sends once to its successors on pseudo-random rings.
/// </summary>
/// <remarks>
/// In a large group, a rumor reaches all members if it does not die out early and no member is missed by all others
/// (Erdős and Rényi). <see cref="RingChain"/> handles small groups.
/// </remarks>
/// <param name="Reliability">The probability that every live member receives the rumor.</param>
/// <param name="Coverage">The expected share of live members that receive the rumor.</param>
/// <param name="LeftOut">The share of live members that are missed in a large group if the rumor does not die
/// out.</param>
/// <param name="Extinction">The probability that the rumor dies out among the first few members of a large
/// group.</param>
/// <param name="Rounds">The number of hops after which the rumor reaches no further member.</param>
/// <param name="Sends">The expected number of copies sent for each live member.</param>
internal readonly record struct RingEstimate(
    double Reliability, double Coverage, double LeftOut, double Extinction, double Rounds, double Sends)
{
    private const int CountedRings = 256;
    private const int StepLimit = 1_000;

    /// <summary>Estimates the reach.</summary>
    /// <param name="nodes">The members, dead ones included.</param>
    /// <param name="live">The live members, the origin included.</param>
    /// <param name="rings">The number of rings on which a member sends; less than the number of other members.</param>
    /// <param name="first">The number of rings on which the origin sends; at least <paramref name="rings"/>. If it is
    /// at least the number of other members, the origin sends to all.</param>
    /// <param name="loss">The share of copies lost.</param>
    /// <param name="isOnce">Whether a member that is the successor on several rings gets only one copy, as on real
    /// nodes. Otherwise it gets one copy per ring.</param>
    public static RingEstimate Of(int nodes, int live, int rings, int first, double loss, bool isOnce)
    {
        int peers = nodes - 1;
        double sends = isOnce ? DistinctSuccessors(peers, rings) : rings;
        double firstSends = isOnce ? DistinctSuccessors(peers, first) : first;
        if (live <= 1)
        {
            return new RingEstimate(1, 1, 0, 0, 0, firstSends);
        }

        double toLive = (1 - loss) * (live - 1) / peers;
        double leftOut = 1;
        double rounds = 0;
        for (int i = 0; i < StepLimit; i++)
        {
            double next = Missed(1 + ((live - 2) * (1 - leftOut)));
            rounds += leftOut - next > 0.5 / live ? 1 : 0;
            if (Math.Abs(next - leftOut) <= 1e-12 * leftOut)
            {
                break;
            }

            leftOut = next;
        }

        double extinct = SpreadMath.FindFixedPoint(chance => Math.Pow(1 - toLive + (toLive * chance), rings));
        double extinction = Math.Pow(1 - toLive + (toLive * extinct), first);
        (double reliability, double coverage) = live <= RingChain.LiveLimit && rings <= RingChain.RingLimit
            ? RingChain.Run(live, rings, first, first >= peers, Missed)
            : ((1 - extinction) * Math.Pow(1 - Missed(live - 1), live - 1),
                ((1 - (leftOut * (live - 1) / live)) * (1 - extinction)) + (extinction / live));
        sends = (sends * (coverage - (1.0 / live))) + (firstSends / live);
        return new RingEstimate(reliability, coverage, leftOut, extinction, rounds, sends);

        double Missed(double senders) => RingEstimate.Missed(senders, peers, rings, first, loss, isOnce);
    }

    /// <summary>Gets the mean number of distinct successors on a number of rings.</summary>
    public static double DistinctSuccessors(int peers, int rings) =>
        rings >= peers ? peers : peers * (1 - Math.Pow(1 - (1.0 / peers), rings));

    /// <summary>
    /// Gets the probability that a member receives no copy from a number of senders that includes the origin.
    /// </summary>
    private static double Missed(double senders, int peers, int rings, int first, double loss, bool isOnce)
    {
        // More rings than this reach all members, unless almost all copies are lost.
        int counted = Math.Min(rings, CountedRings);
        Span<double> preceding = stackalloc double[counted + 1];
        preceding.Clear();
        preceding[0] = 1;
        for (int ring = 0; ring < counted; ring++)
        {
            for (int known = ring; known >= 0; known--)
            {
                double more = preceding[known] * Math.Max(0, senders - (isOnce ? known : 0)) / peers;
                preceding[known] -= more;
                preceding[known + 1] += more;
            }
        }

        // If the origin is not among these predecessors, it may still precede the member on one of its additional
        // rings.
        double further = first >= peers ? 1 : 1 - Math.Pow(1 - (1.0 / peers), first - rings);
        double missed = 0;
        double lost = 1;
        for (int known = 0; known <= counted; known++)
        {
            double withoutOrigin = Math.Max(0, 1 - (known / senders));
            missed += preceding[known] * lost * (1 - (withoutOrigin * further * (1 - loss)));
            lost *= loss;
        }

        return missed;
    }
}
