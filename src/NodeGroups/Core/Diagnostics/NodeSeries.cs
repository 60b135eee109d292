namespace NodeGroups.Runtime;

/// <summary>A node and the tag of its metrics.</summary>
/// <param name="Node">The node.</param>
/// <param name="Tag">Its name; <c>name#2</c> for the second node of this name in the process. An id would make new
/// series at each restart.</param>
internal sealed record NodeSeries(IMeasuredNode Node, KeyValuePair<string, object?> Tag);
