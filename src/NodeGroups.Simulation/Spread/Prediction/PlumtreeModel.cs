using NodeGroups.Protocol;

namespace NodeGroups.Simulation;

/// <summary>
/// Predicts the spread of a rumor under Plumtree, modelled as a shortest-path tree in a random regular graph.
/// </summary>
internal static class PlumtreeModel
{
    /// <inheritdoc cref="SpreadEstimates.Plumtree"/>
    public static SpreadEstimate Estimate(int nodes, int live, int links, double loss)
    {
        SpreadMath.Check(nodes, live, 0, loss);
        ArgumentOutOfRangeException.ThrowIfLessThan(links, 2);
        double arrival = 1 - loss;
        double alive = (double)live / nodes;
        double others = live - 1;
        double level = Math.Min(others, Math.Min(links, nodes - 1) * alive);
        double left = others - level;
        double chance = arrival;
        double expected = 1 + (level * chance);
        int depth = others > 0 ? 1 : 0;
        while (left > SpreadMath.LeftOutLimit && level > 1e-3 && depth < SpreadMath.RoundLimit)
        {
            double open = level * (links - 1);
            double found = left * (1 - Math.Pow(1 - (open / (open + (left * links))), links));
            chance *= arrival;
            expected += found * chance;
            left -= found;
            level = found;
            depth++;
        }

        expected += left * chance;
        double coverage = expected / live;
        double dead = Math.Min(links, nodes - 1) * (1 - alive);
        double sends = (coverage * (dead + 1)) - (1.0 / live);
        return new SpreadEstimate(Math.Pow(arrival, others), coverage, 0, depth, sends);
    }
}
