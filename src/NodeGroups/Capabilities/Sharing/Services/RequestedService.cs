namespace NodeGroups;

/// <summary>A service that a group has activated.</summary>
/// <param name="Service">The service and its configuration.</param>
/// <param name="Version">The version of the ledger's entry.</param>
/// <param name="Writer">The node that wrote the entry.</param>
internal sealed record RequestedService(ServiceData Service, long Version, NodeId Writer);
