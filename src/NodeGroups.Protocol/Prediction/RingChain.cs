namespace NodeGroups.Gossip;

/// <summary>
/// Computes the probability that a push on rings reaches all members of a small group, for which the formulas for large
/// groups are inaccurate.
/// </summary>
/// <remarks>
/// As in <see cref="Protocol.PushChain"/>, informed members send one at a time, so their number is a Markov chain. A
/// member that is uninformed after k − 1 senders is informed by the k-th with probability h = 1 − M(k) / M(k − 1),
/// where M(k) is the probability that no copy arrives from k given senders. A sender has exactly one successor per
/// ring, so the members that it informs are not independent. Instead, on each of f rings, one of u uninformed members
/// is informed with probability u (1 − (1 − h)^(1/f)).
/// </remarks>
internal static class RingChain
{
    /// <summary>The largest number of live members.</summary>
    public const int LiveLimit = 400;

    /// <summary>The largest number of rings: the cost grows with their number.</summary>
    public const int RingLimit = 16;

    private const double Negligible = 1e-15;

    /// <summary>Computes the probability that all are informed, and the mean share of informed members.</summary>
    /// <param name="live">The live members, the origin included: 2 to <see cref="LiveLimit"/>.</param>
    /// <param name="rings">The rings of one member.</param>
    /// <param name="first">The rings of the origin.</param>
    /// <param name="isFirstToAll">Whether the origin sends to all.</param>
    /// <param name="missed">Gets the probability that no copy arrives at a member from a number of senders.</param>
    public static (double Reliability, double Coverage) Run(
        int live, int rings, int first, bool isFirstToAll, Func<double, double> missed)
    {
        double[] informed = new double[live + 1];
        informed[1] = 1;
        double before = 1;
        double mean = 0;
        for (int sent = 1; sent <= live; sent++)
        {
            double now = missed(Math.Min(sent, live - 1));
            double hit = before > 0 ? Math.Clamp(1 - (now / before), 0, 1) : 0;
            before = now;
            if (sent == 1 && isFirstToAll)
            {
                SendToAll(informed, hit);
            }
            else
            {
                Send(informed, sent, sent == 1 ? first : rings, hit);
            }

            // The spread ends when all informed members have sent.
            mean += sent * informed[sent];
        }

        return (informed[live], mean / live);
    }

    private static void Send(double[] informed, int sent, int rings, double hit)
    {
        int live = informed.Length - 1;
        double once = 1 - Math.Pow(1 - hit, 1.0 / rings);
        int low = sent;
        while (low < live && informed[low] < Negligible)
        {
            low++;
        }

        for (int ring = 0; ring < rings; ring++)
        {
            for (int count = live - 1; count >= low; count--)
            {
                double moved = informed[count] * Math.Min(1, (live - count) * once);
                informed[count] -= moved;
                informed[count + 1] += moved;
            }
        }
    }

    /// <summary>Models an origin that sends to all members. The number of informed members is binomial.</summary>
    private static void SendToAll(double[] informed, double hit)
    {
        int others = informed.Length - 2;
        double ways = 1;
        for (int more = 0; more <= others; more++)
        {
            informed[1 + more] = ways * Math.Pow(hit, more) * Math.Pow(1 - hit, others - more);
            ways *= (others - more) / (more + 1.0);
        }
    }
}
