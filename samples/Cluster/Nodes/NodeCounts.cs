namespace Cluster.Nodes;

/// <summary>The counters of a node that the report needs.</summary>
/// <remarks>This is a class, because every child would have to compile separate JSON code for a struct.</remarks>
/// <param name="Connections">The connections that are open now.</param>
/// <param name="Dialled">The connections that it has opened.</param>
/// <param name="Deaths">The members that it has declared dead.</param>
internal sealed record NodeCounts(
    long Published,
    long Delivered,
    long Redundant,
    long PayloadsSent,
    DeliveryFaults GossipFaults,
    DeliveryFaults BroadcastFaults,
    DeliveryFaults TreeFaults,
    long BytesSent,
    long Connections,
    long Dialled,
    long Deaths)
{
    public static readonly NodeCounts None =
        new(0, 0, 0, 0, DeliveryFaults.None, DeliveryFaults.None, DeliveryFaults.None, 0, 0, 0, 0);

    /// <summary>Gets the payloads received from the network, including redundant copies.</summary>
    public long PayloadsReceived => Delivered - Published + Redundant;

    public static NodeCounts operator +(NodeCounts left, NodeCounts right) => new(
        left.Published + right.Published,
        left.Delivered + right.Delivered,
        left.Redundant + right.Redundant,
        left.PayloadsSent + right.PayloadsSent,
        left.GossipFaults + right.GossipFaults,
        left.BroadcastFaults + right.BroadcastFaults,
        left.TreeFaults + right.TreeFaults,
        left.BytesSent + right.BytesSent,
        left.Connections + right.Connections,
        left.Dialled + right.Dialled,
        left.Deaths + right.Deaths);

    public static NodeCounts operator -(NodeCounts left, NodeCounts right) => new(
        left.Published - right.Published,
        left.Delivered - right.Delivered,
        left.Redundant - right.Redundant,
        left.PayloadsSent - right.PayloadsSent,
        left.GossipFaults - right.GossipFaults,
        left.BroadcastFaults - right.BroadcastFaults,
        left.TreeFaults - right.TreeFaults,
        left.BytesSent - right.BytesSent,
        left.Connections - right.Connections,
        left.Dialled - right.Dialled,
        left.Deaths - right.Deaths);

    public DeliveryFaults FaultsOf(SpreadGroup group) => group switch
    {
        SpreadGroup.Broadcast => BroadcastFaults,
        SpreadGroup.Tree => TreeFaults,
        _ => GossipFaults,
    };
}
