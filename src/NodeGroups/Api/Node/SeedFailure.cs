namespace NodeGroups;

/// <summary>The reason why a node could not join through one seed node.</summary>
/// <param name="Seed">The seed node's address.</param>
/// <param name="Reason">A description of the error of the last attempt.</param>
public sealed record SeedFailure(NodeAddress Seed, string Reason);
