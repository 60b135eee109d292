using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// Predicts the shape and reach of the trees along which the chunks of a large payload travel. Each tree carries one
/// share of the chunks, called a stripe; see <see cref="StripePlan"/>.
/// </summary>
/// <param name="Stripes">The number of stripes.</param>
/// <param name="Depth">The number of hops from the origin to the last member of a stripe.</param>
/// <param name="Busiest">The number of copies of the payload that the busiest member uploads.</param>
/// <param name="Chunks">The number of chunks.</param>
internal readonly record struct StripedEstimate(int Stripes, int Depth, double Busiest, long Chunks)
{
    private const int SampleLimit = 64;

    /// <summary>Computes the shape for a group's size and a payload.</summary>
    /// <param name="members">The members, the origin included.</param>
    /// <param name="payloadBytes">The payload's size.</param>
    /// <param name="settings">The settings of large payloads.</param>
    public static StripedEstimate For(int members, long payloadBytes, LargePayloadSettings settings)
    {
        long chunks = LargeDescription.CountChunks(
            payloadBytes, LargeDescription.ChunkBytesFor(payloadBytes, settings.ChunkBytes));
        int count = members - 1;
        if (count <= 0)
        {
            return new StripedEstimate(1, 0, 0, chunks);
        }

        int stripes = StripePlan.StripesFor(count);
        int inner = ((count - stripes) / stripes) + 1;
        int children = (count - 1 + inner - 1) / inner;
        int depth = 1;
        for (long position = count - 1; position > 0; position = (position - 1) * inner / (count - 1))
        {
            depth++;
        }

        return new StripedEstimate(stripes, depth, Math.Max(1, (double)children / stripes), chunks);
    }

    /// <summary>Estimates the reach of the stripes' trees, before members request missing chunks elsewhere.</summary>
    /// <remarks>
    /// A member receives all chunks if its ancestors in each nonempty stripe are alive, and no chunk is lost on any
    /// hop. In a large group, the mean is taken over a sample of 64 members.
    /// </remarks>
    public SpreadEstimate Eager(int members, int live, double loss)
    {
        if (live == 1)
        {
            return new SpreadEstimate(1, 1, 0, Depth, 0);
        }

        int count = members - 1;
        int dead = members - live;
        int used = (int)Math.Min(Stripes, Chunks);
        int sampled = Math.Min(count, SampleLimit);
        double complete = 0;
        for (int i = 0; i < sampled; i++)
        {
            (int above, long hops) = RouteTo((int)((long)i * count / sampled), used, count);
            complete += NoneDead(above, count - 1, dead) * Math.Pow(1 - loss, hops) / sampled;
        }

        int inner = 0;
        for (int stripe = 0; stripe < used; stripe++)
        {
            inner += ((count - stripe - 1) / Stripes) + 1;
        }

        double all = NoneDead(inner, count, dead) * Math.Pow(1 - loss, (live - 1.0) * Chunks);
        double others = live - 1.0;
        return new SpreadEstimate(
            all, (1 + (others * complete)) / live, 0, Depth, others / live / (1 - loss));
    }

    /// <summary>Returns the probability that none of a given number of members is dead.</summary>
    private static double NoneDead(int some, int count, int dead)
    {
        double share = (long)some + dead > count ? 0 : 1;
        for (int i = 0; i < Math.Min(some, dead) && share > 0; i++)
        {
            share *= (count - Math.Max(some, dead) - i) / (double)(count - i);
        }

        return share;
    }

    /// <summary>
    /// Counts a position's ancestors in all stripes, and the total hops of all chunks to that position.
    /// </summary>
    private (int Above, long Hops) RouteTo(int position, int used, int count)
    {
        int above = 0;
        long hops = 0;
        for (int stripe = 0; stripe < used; stripe++)
        {
            int depth = 1;
            for (int at = position; (at = StripePlan.ParentOf(at, stripe, Stripes, count)) >= 0; depth++)
            {
                above++;
            }

            hops += depth * (((Chunks - stripe - 1) / Stripes) + 1);
        }

        return (above, hops);
    }
}
