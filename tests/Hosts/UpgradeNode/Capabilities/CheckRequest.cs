namespace NodeGroups.UpgradeHost;

/// <summary>The trial's request to run one phase of all checks.</summary>
/// <param name="Step">A number that grows whenever the members have changed.</param>
/// <param name="Phase"><c>prepare</c>, <c>act</c> or <c>verify</c>.</param>
/// <param name="Peers">The names of the other running nodes.</param>
/// <param name="Stopped">The names of the nodes that have left.</param>
internal sealed record CheckRequest(int Step, string Phase, string[] Peers, string[] Stopped);
