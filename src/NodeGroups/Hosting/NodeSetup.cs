namespace NodeGroups;

/// <summary>What one container would start its node with.</summary>
/// <param name="Services">The container.</param>
/// <param name="Options">The options, whose handlers may use that container.</param>
/// <param name="Plan">The platform, and what else the library decides.</param>
internal sealed record NodeSetup(IServiceProvider Services, NodeOptions Options, StartPlan Plan);
