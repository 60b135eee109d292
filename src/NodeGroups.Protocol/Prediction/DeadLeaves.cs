namespace NodeGroups.Gossip;

/// <summary>
/// Computes the probability that dead nodes cut no live node off from a complete gossip tree, which means that no dead
/// node has a live descendant.
/// </summary>
/// <remarks>
/// <para>A set of dead nodes is harmless if it consists of whole subtrees. The probability is the number of harmless
/// sets divided by the number of all sets of that size.</para>
/// <para>The harmless sets below a node are counted by multiplying one polynomial per subtree, whose k-th coefficient
/// counts the sets of k nodes. Subtrees of equal size have the same shape, so their results are cached. To prevent
/// overflow, each count is scaled by the k-th power of the share of dead nodes.</para>
/// </remarks>
internal sealed class DeadLeaves
{
    /// <summary>With more dead nodes the probability counts as 0: it is below 1e-12 in all but the flattest
    /// trees.</summary>
    private const int DeadLimit = 96;

    private readonly Dictionary<int, double[]> _below = [];
    private readonly int _dead;
    private readonly int _children;
    private readonly double _weight;

    private DeadLeaves(int dead, int children, double weight) =>
        (_dead, _children, _weight) = (dead, children, weight);

    /// <summary>Computes the probability, given that the root is alive.</summary>
    /// <param name="nodes">All nodes, at least 1.</param>
    /// <param name="dead">How many of them are dead: 0 to <paramref name="nodes"/> − 1.</param>
    /// <param name="children">The children of an inner node, at least 1.</param>
    public static double Probability(int nodes, int dead, int children)
    {
        if (dead == 0 || dead == nodes - 1)
        {
            return 1;
        }

        if (dead > DeadLimit)
        {
            return 0;
        }

        double weight = dead / (nodes - 1.0);
        double all = 1;
        for (int i = 1; i <= dead; i++)
        {
            all *= weight * (nodes - 1 - dead + i) / i;
        }

        // In a chain, only the nodes at the end can be dead without harm.
        double harmless = children == 1
            ? Math.Pow(weight, dead) : new DeadLeaves(dead, children, weight).Below(nodes)[dead];
        return harmless / all;
    }

    /// <summary>Counts the harmless sets of 0, 1, 2 … dead nodes below the root of a subtree.</summary>
    private double[] Below(int size)
    {
        if (_below.TryGetValue(size, out double[]? sets))
        {
            return sets;
        }

        sets = new double[_dead + 1];
        sets[0] = 1;
        foreach (int subtree in Subtrees(size))
        {
            double[] inner = Below(subtree);
            double[] product = new double[_dead + 1];
            for (int i = 0; i <= _dead; i++)
            {
                for (int j = 0; sets[i] != 0 && i + j <= _dead; j++)
                {
                    product[i + j] += sets[i] * (inner[j] + (j == subtree ? Math.Pow(_weight, j) : 0));
                }
            }

            sets = product;
        }

        _below.Add(size, sets);
        return sets;
    }

    /// <summary>Gets the sizes of the subtrees under the root. Levels are filled from the left.</summary>
    private IEnumerable<int> Subtrees(int size)
    {
        long width = 1;
        long full = 0;
        long left = size - 1L;
        while (left >= width * _children)
        {
            left -= width * _children;
            full += width;
            width *= _children;
        }

        for (int child = 0; child < _children; child++)
        {
            long last = Math.Clamp(left - (child * width), 0, width);
            if (full + last > 0)
            {
                yield return (int)(full + last);
            }
        }
    }
}
