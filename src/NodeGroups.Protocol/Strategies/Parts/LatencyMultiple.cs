namespace NodeGroups.Gossip;

/// <summary>A timeout of a gossip strategy, expressed as the sum of two multiples of the measured network
/// latency.</summary>
/// <param name="Means">The multiple of the mean latency.</param>
/// <param name="Bounds">The multiple of the latency's upper bound.</param>
internal readonly record struct LatencyMultiple(double Means, double Bounds)
{
    /// <summary>Computes the timeout from a group's current latency.</summary>
    public TimeSpan In(IGossipContext context)
    {
        GossipConditions conditions = context.Conditions;
        return (Means * (conditions.Latency ?? conditions.LatencyBound)) + (Bounds * conditions.LatencyBound);
    }
}
