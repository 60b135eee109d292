namespace Cluster.Reports;

/// <summary>How rumors spread by one strategy. The publisher's own delivery counts as a delivery.</summary>
internal sealed record SpreadReport
{
    /// <summary>Gets the rumors published and measured; fewer than requested if the run ended early.</summary>
    public required int Rumors { get; init; }

    /// <summary>Gets the number of requested rumors.</summary>
    public required int Requested { get; init; }

    /// <summary>Gets the expected number of deliveries: rumors times nodes.</summary>
    public required long Expected { get; init; }

    public required long Delivered { get; init; }

    public required double Coverage { get; init; }

    /// <summary>Gets how often a handler saw a rumor after a later one of the same origin, including the rumors of the
    /// final burst; must be 0.</summary>
    public required long OutOfOrder { get; init; }

    /// <summary>Gets how often a handler saw a rumor again; must be 0.</summary>
    public required int DuplicateDeliveries { get; init; }

    public required double? LastDeliveryMsP50 { get; init; }

    public required double? LastDeliveryMsP99 { get; init; }

    /// <summary>Gets the payloads that arrived for each delivery of another node's rumor; 1 is the least.</summary>
    public required double? PayloadsPerDelivery { get; init; }

    /// <summary>Gets the most payloads one node sent for one rumor.</summary>
    public required long MaxSendsPerNode { get; init; }

    /// <summary>
    /// Gets the median number of payloads that a rumor's busiest node sent. Unlike the maximum, it ignores the
    /// occasional extra copy that a member requests because the first copy is late.
    /// </summary>
    public required double? BusiestSendsP50 { get; init; }

    /// <summary>Gets the connections that all nodes opened during the measured rumors.</summary>
    public required long ConnectionsOpened { get; init; }

    /// <summary>
    /// Gets the time that the first warm-up rumor took to reach all nodes, including JIT compilation and opening
    /// connections. Null if it did not reach all nodes.
    /// </summary>
    public required double? FirstMs { get; init; }
}
