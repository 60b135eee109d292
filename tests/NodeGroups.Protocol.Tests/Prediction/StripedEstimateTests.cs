using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

/// <summary>The estimated reach of the stripes of a large payload, against trials with the same trees.</summary>
public sealed class StripedEstimateTests
{
    private const int Trials = 1_000;

    [TestCase(2, 0, 0.01, 1_000_000)]
    [TestCase(5, 1, 0.0, 1_000_000)]
    [TestCase(10, 1, 0.0, 1_000_000)]
    [TestCase(10, 0, 0.01, 1_000_000)]
    [TestCase(17, 5, 0.0, 1_000_000)]
    [TestCase(17, 0, 0.01, 100_000)]
    [TestCase(17, 2, 0.01, 100_000)]
    [TestCase(50, 5, 0.0, 1_000_000)]
    [TestCase(50, 0, 0.01, 1_000_000)]
    [Sweep]
    public void Reach_should_be_that_of_the_trees(int members, int dead, double loss, int bytes)
    {
        StripedEstimate stripes = StripedEstimate.For(members, bytes, new LargePayloadSettings());
        SpreadEstimate estimate = stripes.Eager(members, members - dead, loss);
        DeterministicRandom random = new(1);
        double all = 0;
        double coverage = 0;
        for (int i = 0; i < Trials; i++)
        {
            double share = Try(stripes, members - 1, dead, loss, random);
            all += share == 1 ? 1.0 / Trials : 0;
            coverage += share / Trials;
        }

        Assert.That(estimate.Reliability, Is.EqualTo(all).Within(0.04));
        Assert.That(estimate.Coverage, Is.EqualTo(coverage).Within(0.04));
    }

    /// <summary>Returns the share of the running members, the origin included, that get every chunk.</summary>
    private static double Try(StripedEstimate stripes, int count, int dead, double loss, DeterministicRandom random)
    {
        int[] order = [.. Enumerable.Range(0, count)];
        random.Shuffle<int>(order);
        HashSet<int> gone = [.. order.Take(dead)];
        int[] chunks = new int[count];
        for (int chunk = 0; chunk < stripes.Chunks; chunk++)
        {
            int stripe = chunk % stripes.Stripes;
            Dictionary<int, bool> has = new() { [-1] = true };
            foreach (int place in order)
            {
                chunks[place] += Has(place) ? 1 : 0;
            }

            bool Has(int place)
            {
                if (!has.TryGetValue(place, out bool known))
                {
                    known = !gone.Contains(place) && random.NextDouble() >= loss
                        && Has(StripePlan.ParentOf(place, stripe, stripes.Stripes, count));
                    has[place] = known;
                }

                return known;
            }
        }

        return (1.0 + chunks.Count(held => held == stripes.Chunks)) / (1 + count - dead);
    }
}
