using System.Text;
using System.Text.Json;

namespace NodeGroups.SignalR.Tests.Twins;

/// <summary>One thing that an application or its client does.</summary>
internal abstract record Call
{
    public const int Callers = 3;

    /// <summary>Gets the task that makes the call. With three instances, each has one caller.</summary>
    public int Caller { get; init; }

    /// <summary>Gets whether the call's token is cancelled from the start.</summary>
    public bool IsCancelled { get; init; }
}

internal sealed record Connect(string ConnectionId, string? User, bool UsesMessagePack) : Call;

/// <summary>A client leaves, and the hub sends a farewell to the others.</summary>
internal sealed record Disconnect(string ConnectionId) : Call;

internal sealed record ChangeGroup(string? ConnectionId, string? Group, bool IsJoin) : Call;

/// <summary>A call of a method of clients. Its number identifies the message within a sequence.</summary>
internal abstract record Message(int Number, Payload Payload) : Call
{
    /// <summary>Gets the connections that it addresses by their ids.</summary>
    internal IEnumerable<string?> NamedConnections => this switch
    {
        Invoke invoke => [invoke.ConnectionId],
        Send { To: Audience.Client } send => [send.Name],
        Send { To: Audience.Clients, List: { } ids } => ids,
        _ => [],
    };
}

/// <summary>A send. Its audience decides whether it has a name, a list, or both.</summary>
internal sealed record Send(int Number, Payload Payload, Audience To, string? Name, string?[]? List)
    : Message(Number, Payload)
{
    protected override bool PrintMembers(StringBuilder builder)
    {
        base.PrintMembers(builder);
        builder.Append(", To = ").Append(To).Append(' ').Append(JsonSerializer.Serialize(new { Name, List }));
        return true;
    }
}

internal sealed record Invoke(int Number, Payload Payload, string? ConnectionId, Reply Reply)
    : Message(Number, Payload);

/// <summary>Stands for a call that throws. It has the effects of another call, or none.</summary>
internal sealed record Throw(string Exception, Call? After = null) : Call;

/// <summary>The members of <c>IHubClients</c>.</summary>
internal enum Audience
{
    All,
    AllExcept,
    Client,
    Clients,
    Group,
    GroupExcept,
    Groups,
    User,
    Users,
}

/// <summary>What happens when a client has received a request for a result.</summary>
internal enum Reply
{
    Text,
    Null,
    NoResult,
    WrongType,
    Error,
    CallerCancels,
    ClientDisconnects,
    Oversized,
}
