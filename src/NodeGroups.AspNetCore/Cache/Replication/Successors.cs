namespace NodeGroups.Caching;

/// <summary>Selects the instances that can take over the entries of an instance that saves them otherwise.</summary>
/// <param name="Contains">Returns whether an instance is one of them.</param>
/// <param name="MayAppear">Whether one has only just started, so that its first pull may still be in flight.</param>
internal sealed record Successors(Func<NodeId, bool> Contains, bool MayAppear);
