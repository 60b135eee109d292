using MessagePack;
using Microsoft.AspNetCore.SignalR;

namespace NodeGroups.SignalR.Tests.Twins;

/// <summary>Returns what a single server must do instead of a call to have the backplane's outcome, or else the call
/// itself. So a difference excuses nothing: its outcome is compared as exactly as any other.</summary>
internal delegate Call Difference(Call call, SequenceRun run);

/// <summary>All that our line changes for an application. docs/reference/integrations.md has the same list.</summary>
internal static class IntendedDifferences
{
    /// <summary>Gets the differences, in the order in which they apply.</summary>
    public static Difference[] All { get; } =
    [
        ArgumentsMustSuitEveryProtocol,
        UnsuitableArgumentThrowsInsteadOfClosing,
        MessagesBetweenInstancesHaveALimit,
        CancelledTokenStopsNoSend,
        CancelledTokenInvokesNoClient,
        MissingNamesAddressNoClient,
        RemoteDisconnectIsAHubException,
    ];

    /// <summary>Gets those that Microsoft's Redis backplane has, too.</summary>
    public static Difference[] SharedWithRedis { get; } =
    [
        ArgumentsMustSuitEveryProtocol,
        CancelledTokenStopsNoSend,
        MissingNamesAddressNoClient,
        RemoteDisconnectIsAHubException,
    ];

    /// <summary>The sender does not know the protocols of other instances' clients, so it serializes in all.</summary>
    private static Call ArgumentsMustSuitEveryProtocol(Call call, SequenceRun run) =>
        call is Message { Payload: Payload.OnlyForJson or Payload.OnlyForMessagePack } message && run.MayLeave(message)
            ? SerializerFailure(message)
            : call;

    /// <summary>A single server closes a client whose protocol cannot hold an argument. We throw as for a remote
    /// client, so that the mistake looks the same wherever the client is.</summary>
    private static Call UnsuitableArgumentThrowsInsteadOfClosing(Call call, SequenceRun run) =>
        call is Message message && message.NamedConnections.Any(id => run.Find(id)?.Unsuitable == message.Payload)
            ? SerializerFailure(message)
            : call;

    /// <summary>Instances queue messages for each other in bounded memory. The limit of 8 MiB also holds while an
    /// instance is alone, so that a send does not start to fail when a second one joins.</summary>
    private static Call MessagesBetweenInstancesHaveALimit(Call call, SequenceRun run) => call switch
    {
        Message { Payload: Payload.Oversized or Payload.OversizedTogether } message when run.MayLeave(message) =>
            new Throw(nameof(ArgumentException)),
        Invoke { Reply: Reply.Oversized } invoke when run.IsRemote(invoke) => new Throw(nameof(HubException), call),
        _ => call,
    };

    /// <summary>A single server throws only if the message has a receiver, which a sender cannot know of other
    /// instances. Throwing always would break calls that work there.</summary>
    private static Call CancelledTokenStopsNoSend(Call call, SequenceRun run) => call switch
    {
        // SignalR 10.0.12 does the same for one local client. 10.0.0 closes that client instead of throwing.
        Send { IsCancelled: true, To: Audience.Client, Name: not null } send when !run.MayLeave(send) =>
            new Throw(nameof(OperationCanceledException), send with { IsCancelled = false }),
        Send => call with { IsCancelled = false },
        _ => call,
    };

    /// <summary>A single server first looks for the client and invokes it, and then throws. We throw at once, because
    /// a cancelled call should not wait for other instances.</summary>
    private static Call CancelledTokenInvokesNoClient(Call call, SequenceRun run) =>
        call is Invoke { IsCancelled: true, ConnectionId: not null }
            ? new Throw(nameof(OperationCanceledException))
            : call;

    /// <summary>A single server throws for some of these, and takes a null among users for every anonymous client.
    /// Applications that come from Redis rely on neither happening.</summary>
    private static Call MissingNamesAddressNoClient(Call call, SequenceRun run) => call switch
    {
        Send { To: Audience.User, Name: "" } send => send with { To = Audience.Users, List = [] },
        Send { List: null } send => send with { List = [] },
        Send { To: Audience.Users or Audience.Groups } send =>
            send with { List = Array.FindAll(send.List, static name => !string.IsNullOrEmpty(name)) },
        _ => call,
    };

    /// <summary>SignalR specifies this for backplanes. A single server throws <see cref="IOException"/>.</summary>
    private static Call RemoteDisconnectIsAHubException(Call call, SequenceRun run) =>
        call is Invoke { Reply: Reply.ClientDisconnects } invoke && run.IsRemote(invoke)
            ? new Throw(nameof(HubException), call)
            : call;

    private static Throw SerializerFailure(Message message) => new(
        message.Payload == Payload.OnlyForJson ? nameof(MessagePackSerializationException) : nameof(ArgumentException));
}
