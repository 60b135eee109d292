using Microsoft.AspNetCore.SignalR;

namespace NodeGroups.SignalR;

/// <summary>The first byte of a note. The numbers never change.</summary>
internal enum NoteKind : byte
{
    Delivery = 1,
    Mute = 2,
    Answer = 3,
    Cancellation = 4,
    GapNotice = 5,
    Unmute = 6,
    GroupChange = 7,
    ClientCall = 8,
    PresenceQuery = 9,
}

/// <summary>What the servers of a hub send each other through its channel.</summary>
internal abstract record Note;

/// <summary>A message for clients.</summary>
/// <param name="Stamp">The time of the sender's monotonic clock, in milliseconds.</param>
/// <param name="Keys">Its addresses. A connection gets a copy for each that it has.</param>
/// <param name="Excluded">The connections that get none.</param>
/// <param name="Payloads">The message in each protocol of the hub.</param>
internal sealed record Delivery(long Stamp, RouteKey[] Keys, string[] Excluded, SerializedMessage[] Payloads) : Note;

/// <summary>Tells a sender that this server has no connection for a key.</summary>
/// <param name="Key">The key.</param>
/// <param name="Stamp">The stamp of the sender's delivery, from which the mute lasts.</param>
internal sealed record Mute(RouteKey Key, long Stamp) : Note
{
    /// <summary>Gets a worker's report that it wants no message and no question. Nodes of 0.1.1443 or older ignore it
    /// for its stamp, whereas they would warn of a new kind of note.</summary>
    public static Mute Everything { get; } = new(RouteKey.All, long.MaxValue);
}

/// <summary>Ends a <see cref="ClientCall"/>, for which its caller no longer waits.</summary>
internal sealed record Cancellation(string InvocationId) : Note;

/// <summary>Tells a server that some of its notes were lost, so that it may get no answer to its requests.</summary>
internal sealed record GapNotice : Note;

/// <summary>Asks for an <see cref="Answer"/> with the same id. No one waits for that of id 0.</summary>
internal sealed record Request(long Id, Question Question) : Note;

/// <param name="Id">The request's id.</param>
/// <param name="IsFound">Whether the server has what the question was about.</param>
internal sealed record Answer(long Id, bool IsFound) : Note
{
    /// <summary>Gets why the server could not do what was asked; null if it could.</summary>
    public string? Error { get; init; }

    /// <summary>Gets the client's completion for a <see cref="ClientCall"/>, in its protocol.</summary>
    public SerializedMessage[] Payloads { get; init; } = [];

    /// <summary>Gets the connections for a <see cref="PresenceQuery"/>. An empty user id is no user.</summary>
    public (string ConnectionId, string UserId)[] Connections { get; init; } = [];
}

internal abstract record Question;

/// <summary>Ends a <see cref="Mute"/>.</summary>
internal sealed record Unmute(RouteKey Key) : Question
{
    /// <summary>Gets a server's report that it may have clients, which ends <see cref="Mute.Everything"/>.</summary>
    public static Unmute Everything { get; } = new(RouteKey.All);
}

internal sealed record GroupChange(string ConnectionId, string GroupName, bool IsJoin) : Question;

/// <summary>Invokes a method of a client. Its server answers when the client has.</summary>
internal sealed record ClientCall(string ConnectionId, string InvocationId, SerializedMessage[] Payloads) : Question;

internal sealed record PresenceQuery(RouteKey Key) : Question;
