using NodeGroups.Protocol;

namespace NodeGroups;

/// <summary>Another node that has a recent file in the seeds folder.</summary>
/// <param name="Seed">What the file shows of the node.</param>
/// <param name="Written">When the node last wrote the file, according to the file system.</param>
internal sealed record ListedNode(RegisteredSeed Seed, DateTimeOffset Written);
