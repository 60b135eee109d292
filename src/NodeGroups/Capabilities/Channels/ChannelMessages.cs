namespace NodeGroups.Channels;

/// <summary>What a request of a channel is for. The numbers are on the wire.</summary>
internal enum ChannelRequestKind
{
    /// <summary>Introduces the sender, and asks what has arrived. It carries the sender's name.</summary>
    Greeting = 0,

    Batch = 1,

    /// <summary>The sender has closed the channel.</summary>
    Goodbye = 2,

    /// <summary>A batch that is sent before the one ahead of it is confirmed. It waits for its turn, and never shows a
    /// gap. Release 0.1.1443 does not know it.</summary>
    FollowingBatch = 3,
}

/// <summary>How a node answers a request of a channel. The numbers are on the wire.</summary>
internal enum ChannelAnswer
{
    Open = 0,

    /// <summary>The receiver still reads or lacks an earlier batch, so this request was not taken.</summary>
    Reading = 1,

    /// <summary>The node has no link to the sender, which has to greet it.</summary>
    Unknown = 2,

    Closed = 3,
}

/// <summary>A request from one end of a link to the other.</summary>
/// <remarks>Each end has a <em>token</em>, which is greater than those of the node's earlier links. So the other end
/// notices when a node has opened the channel again or has given a link up, and can tell late requests.</remarks>
/// <param name="Channel">The channel's name.</param>
/// <param name="Kind">What the request is for.</param>
/// <param name="SenderToken">The token of the sender's end.</param>
/// <param name="ReceiverToken">The token of the receiver's end; 0 if the sender does not know it.</param>
/// <param name="Sequence">The number of a batch on its link, from 0.</param>
/// <param name="Body">The parts of a batch, or the name in a greeting.</param>
internal sealed record ChannelRequest(
    string Channel,
    ChannelRequestKind Kind,
    ulong SenderToken,
    ulong ReceiverToken,
    ulong Sequence,
    ReadOnlyMemory<byte> Body)
{
    public bool IsBatch => Kind is ChannelRequestKind.Batch or ChannelRequestKind.FollowingBatch;
}

/// <param name="Answer">How the node answers.</param>
/// <param name="Token">The token of its end; 0 if it has no link.</param>
/// <param name="Expected">The number of the batch that it needs next.</param>
/// <param name="Progress">The parts that its receiver has read, which shows that a slow one is not stuck.</param>
/// <param name="NewMembers">After a greeting, the members that the node has met only just now; otherwise null.</param>
internal sealed record ChannelReply(
    ChannelAnswer Answer, ulong Token = 0, ulong Expected = 0, ulong Progress = 0, NodeId[]? NewMembers = null)
{
    /// <summary>Gets whether the node takes following batches. It says so after a greeting.</summary>
    public bool AllowsFollowing { get; init; }
}
