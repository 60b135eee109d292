namespace NodeGroups;

/// <summary>A service that a group has activated, and that this node should therefore run.</summary>
/// <param name="Service">The service and its configuration.</param>
/// <param name="Version">The version of its entry in the group's list of services.</param>
/// <param name="Writer">The node that wrote the entry.</param>
internal sealed record RequestedService(ServiceData Service, long Version, NodeId Writer);
