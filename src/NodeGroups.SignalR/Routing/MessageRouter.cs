using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using NodeGroups.Channels;

namespace NodeGroups.SignalR;

/// <summary>Brings a message to its clients: directly to those of this server, and through the channel to the others.
/// Thread-safe.</summary>
internal sealed class MessageRouter(
    ConnectionTable connections,
    HubProtocols protocols,
    HubChannel channel,
    ServerList serverList,
    ReceivedMutes mutes,
    GrantedMutes grants,
    HubReport report)
{
    /// <summary>Sends a message. Its place in the order is fixed when this returns.</summary>
    /// <returns>A task that completes when it is queued for all servers, and written to the local connections
    /// that it names.</returns>
    /// <exception cref="ArgumentException">The message is too large for other servers.</exception>
    public Task SendAsync(RouteKey[] keys, string[] excluded, HubMessage message)
    {
        LocalConnection[] named = [];
        if (keys is [{ Kind: RouteKind.Connection }, ..])
        {
            (named, keys) = connections.Resolve(keys);
        }

        // All that can fail comes first, so that either every client gets the message or none. What stays on this
        // server needs no other protocol than its clients', and has no limit of size.
        bool isLocal = keys.Length == 0;
        SerializedMessage[] payloads = isLocal ? ClientMessage.Serialize(message, named) : protocols.Serialize(message);
        Delivery delivery = new(mutes.Now, keys, excluded, payloads);
        byte[] note = isLocal ? [] : NoteWriter.Write(delivery);
        return channel.Current is { } open
            ? SendAsync(open, named, delivery, note)
            : SendLaterAsync(named, delivery, note);
    }

    public bool IsOpenHere(string connectionId) =>
        connections.FindById(connectionId) is { Context.ConnectionAborted.IsCancellationRequested: false };

    /// <summary>Takes the message of another server.</summary>
    public void Receive(Member sender, Delivery delivery)
    {
        report.OnReceived();
        Deliver(delivery, sender);
    }

    private Task SendLaterAsync(LocalConnection[] named, Delivery delivery, byte[] note) =>
        channel.UseAsync(open => SendAsync(open, named, delivery, note));

    private Task SendAsync(INodeChannel open, LocalConnection[] named, Delivery delivery, byte[] note)
    {
        List<Task>? waiting = delivery.Keys.Length > 0 ? SendToServers(open, delivery, note) : null;
        Deliver(delivery, sender: null);

        // A hub may close the connection next, or return a result. Neither must overtake what it has awaited.
        foreach (LocalConnection connection in named)
        {
            connection.Write(new ClientMessage(delivery.Payloads) { IsDirect = true });
            if (connection.WhenWrittenAsync() is { IsCompleted: false } writing)
            {
                (waiting ??= []).Add(writing);
            }
        }

        return waiting is null ? Task.CompletedTask : Task.WhenAll(waiting);
    }

    /// <returns>The sends that wait for room; null for none.</returns>
    private List<Task>? SendToServers(INodeChannel open, Delivery delivery, byte[] note)
    {
        // In this order, because a closed channel has no recipients, which would look like success.
        IReadOnlyList<Member> servers = serverList.In(open);
        if (open.IsClosed)
        {
            report.OnSentAfterStop();
            return null;
        }

        Dictionary<NodeId, MuteState>? muted = mutes.Use(delivery.Keys, delivery.Stamp);
        List<Task>? waiting = null;
        int skipped = 0;
        for (int i = 0; i < servers.Count; i++)
        {
            MuteState state = muted?.GetValueOrDefault(servers[i].Id) ?? MuteState.None;
            if (state == MuteState.Holds)
            {
                skipped++;
                continue;
            }

            ValueTask<bool> sending = state == MuteState.Expired
                ? open.SendExpendableAsync(servers[i], note)
                : open.SendAsync(servers[i], note);
            if (!sending.IsCompletedSuccessfully)
            {
                (waiting ??= []).Add(sending.AsTask());
            }
        }

        report.OnSent(servers.Count - skipped, skipped);
        return waiting;
    }

    /// <param name="delivery">The message.</param>
    /// <param name="sender">Its server; null for this one.</param>
    private void Deliver(Delivery delivery, Member? sender)
    {
        ClientMessage? message = null;
        HashSet<string>? excluded = delivery.Excluded.Length > 0 ? [.. delivery.Excluded] : null;
        foreach (RouteKey key in delivery.Keys)
        {
            LocalConnection[] audience = connections.Find(key);
            if (audience.Length == 0 && sender is not null)
            {
                grants.OnUnwanted(sender, key, delivery.Stamp);
            }

            foreach (LocalConnection connection in audience)
            {
                if (excluded?.Contains(connection.Id) != true)
                {
                    connection.Write(message ??= new ClientMessage(delivery.Payloads));
                }
            }
        }
    }
}
