namespace Cluster.Nodes;

/// <summary>The result of one call to all members.</summary>
/// <param name="Milliseconds">The time until the call completed.</param>
/// <param name="Replies">How many members replied with a value.</param>
internal sealed record CallOutcome(double Milliseconds, int Replies);
