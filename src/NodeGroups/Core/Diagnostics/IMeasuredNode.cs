using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>The statistics of a node that the observable metrics read.</summary>
internal interface IMeasuredNode
{
    NodeId Id { get; }

    string Name { get; }

    /// <summary>Gets the members in view.</summary>
    IReadOnlyList<Member> Members { get; }

    /// <summary>Gets the members that answer the node late.</summary>
    IReadOnlyList<NodeId> SlowMembers { get; }

    /// <summary>Gets the number of failed members, as in <see cref="ClusterStatus.FailedCount"/>.</summary>
    int FailedCount { get; }

    /// <summary>Gets the number of keys whose work runs on the node.</summary>
    long WorkingKeys { get; }

    NodeCounters Counters { get; }

    /// <summary>Gets the counters of the transport, or null if the application supplied it.</summary>
    TransportCounters? TransportCounters { get; }

    /// <summary>Gets the number of open connections, or null if the application supplied the transport.</summary>
    int? Connections { get; }

    /// <summary>Gets the number of rumors dropped because the buffer of a subscription was full.</summary>
    long RumorsDropped { get; }

    /// <summary>Gets the number of changes of shared values that are not in the data folder yet; 0 without
    /// one.</summary>
    int UnstoredValues { get; }

    /// <summary>
    /// Counts the other members by the cluster key that they used last: a key ID, <c>plain</c>, or <c>unmet</c> if
    /// there was no connection yet. Empty if the application supplied the transport.
    /// </summary>
    IEnumerable<(string KeyId, long Count)> CountKeys();

    /// <summary>Returns the length of each of the node's queues.</summary>
    IEnumerable<(string Queue, long Count)> Queues();

    /// <summary>Returns the frames and invocations dropped, by reason.</summary>
    IEnumerable<(string Reason, long Count)> Drops();

    /// <summary>Returns the messages that channels have dropped, by reason.</summary>
    IEnumerable<(string Reason, long Count)> ChannelDrops();

    /// <summary>
    /// Returns the number and size of shared values, for <c>all</c> and each other group that has values.
    /// </summary>
    IEnumerable<(string Group, long Count, long Bytes)> CountValues();

    /// <summary>Counts this node's writes of shared values, by how they were acknowledged.</summary>
    IEnumerable<(string Result, long Count)> ValueWrites();

    /// <summary>Returns the shared values that this node did not use, by reason.</summary>
    IEnumerable<(string Reason, long Count)> ValueRefusals();
}
