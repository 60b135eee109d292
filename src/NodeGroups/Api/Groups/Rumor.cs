namespace NodeGroups;

/// <summary>A message received by gossip.</summary>
/// <typeparam name="T">The message's type.</typeparam>
/// <param name="Value">The message.</param>
/// <param name="Id">The message's id.</param>
/// <param name="Hops">The number of nodes that sent it on the way here: 0 if this node published it, 1 if it came
/// directly from its publisher.</param>
public sealed record Rumor<T>(T Value, RumorId Id, int Hops)
{
    /// <summary>Gets the node that published the message.</summary>
    public NodeId Origin => Id.Origin;

    /// <summary>Gets how many messages the subscription dropped between the previous one and this one.</summary>
    /// <value>0 unless the reader was too slow.</value>
    public long DroppedBefore { get; init; }

    /// <summary>Gets how many earlier messages of the same origin, on any topic of the group, this node has given up
    /// since the subscription's previous message from that origin.</summary>
    /// <value>0 unless messages could not be repaired in time. If thousands of gaps wait for the reader, a loss can be
    /// told with an earlier message than the one that follows it.</value>
    public long LostBefore { get; init; }
}
