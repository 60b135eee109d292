namespace NodeGroups.Campaign;

/// <summary>What has really happened to a request, whatever its caller was told.</summary>
internal sealed class CallRecord
{
    /// <summary>Gets or sets whether the handler may run on only one node.</summary>
    public bool IsForOneNode { get; set; }

    /// <summary>Gets the nodes whose handler has run.</summary>
    public HashSet<NodeId> Handled { get; } = [];

    /// <summary>Gets the nodes of which the caller was told that their handler has not run.</summary>
    public HashSet<NodeId> Refused { get; } = [];
}
