namespace NodeGroups.Routing;

/// <summary>A query to a key's owner, which all callers on this instance share. The lock of
/// <see cref="HolderProtocol"/> guards it.</summary>
internal sealed class KeyQuery(long number, NodeId owner)
{
    public long Number => number;

    public NodeId Owner => owner;

    /// <summary>Gets the source of the holder; none if the query has to be repeated.</summary>
    public TaskCompletionSource<NodeId> Reply { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public int Callers { get; set; }

    /// <summary>Gets or sets the pin that keeps a granted key until the callers have taken theirs.</summary>
    public KeyPin? Grant { get; set; }
}
