namespace NodeGroups.Trials;

/// <summary>What one node of a mixed cluster has seen of one capability.</summary>
/// <param name="Problem">The first problem; null if there was none.</param>
/// <param name="Received">How much has arrived correctly, by the name of the node that it came from.</param>
internal sealed record CapabilityFindings(string? Problem, Dictionary<string, int> Received);
