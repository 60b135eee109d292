namespace NodeGroups.Values;

/// <summary>A summary of a node's copy of a group's shared values. The summary does not contain the keys or the values.
/// Immutable.</summary>
/// <param name="Count">The number of values, in all maps.</param>
/// <param name="Bytes">The size of their keys and contents.</param>
/// <param name="Digest">A hash of the values and removals, which is equal on members that agree.</param>
/// <param name="IsComplete">Whether the node has received a full copy; see
/// <see cref="ISharedValues{T}.IsComplete"/>.</param>
/// <param name="HasDataFolder">Whether the node has a data folder for the values. See also
/// <see cref="NodeStatus.DataFolderProblem"/>.</param>
public sealed record HeldValues(int Count, long Bytes, string Digest, bool IsComplete, bool HasDataFolder);
