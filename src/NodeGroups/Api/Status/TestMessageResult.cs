namespace NodeGroups;

/// <summary>The result of a test message: which members received it. Immutable.</summary>
/// <param name="Sender">The ID of the node that sent the message.</param>
/// <param name="MemberCount">The number of other members that should have received the message.</param>
/// <param name="IsSample">Whether only a random sample of the members acknowledges the message, because there are more
/// than 200.</param>
/// <param name="Receipts">The members that acknowledged the message, in the order of their acknowledgements.</param>
/// <param name="Missing">The members that did not acknowledge the message. Empty for a sample.</param>
public sealed record TestMessageResult(
    NodeId Sender,
    int MemberCount,
    bool IsSample,
    IReadOnlyList<TestMessageReceipt> Receipts,
    IReadOnlyList<TestMessageMissing> Missing);

/// <summary>A member that received a test message. Immutable.</summary>
/// <param name="Id">The member's ID.</param>
/// <param name="Name">The member's name.</param>
/// <param name="Hops">The number of hops; 1 if it came directly from the sender.</param>
/// <param name="Delay">The time from publishing the message until the member's acknowledgement arrived.</param>
public sealed record TestMessageReceipt(NodeId Id, string Name, int Hops, TimeSpan Delay);

/// <summary>A member that did not acknowledge a test message in time. Immutable.</summary>
/// <param name="Id">The member's ID.</param>
/// <param name="Name">The member's name.</param>
public sealed record TestMessageMissing(NodeId Id, string Name);
