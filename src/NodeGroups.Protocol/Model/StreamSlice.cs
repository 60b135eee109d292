namespace NodeGroups.Gossip;

/// <summary>Consecutive rumors of a saturated stream that take the same route.</summary>
/// <param name="Number">Differs from that of the slice before.</param>
/// <param name="Lane">0 or 1. The two lanes are to have no forwarder in common.</param>
internal readonly record struct StreamSlice(uint Number, int Lane);
