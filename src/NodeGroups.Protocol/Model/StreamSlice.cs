namespace NodeGroups.Gossip;

/// <summary>
/// Identifies a batch of consecutive rumors that use the same route. A stream that saturates its publisher's link is
/// divided into such slices, so that different members can forward them.
/// </summary>
/// <param name="Number">The slice's number, which differs from that of the previous slice.</param>
/// <param name="Lane">Which of two routes the slice uses, 0 or 1. The two routes should share no forwarder.</param>
internal readonly record struct StreamSlice(uint Number, int Lane);
