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
    ReceivedMutes mutes,
    GrantedMutes grants,
    HubReport report,
    TimeProvider time)
{
    private static readonly TimeSpan s_startPatience = TimeSpan.FromSeconds(5);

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

    private async Task SendLaterAsync(LocalConnection[] named, Delivery delivery, byte[] note)
    {
        Task sending = channel.UseAsync(open => SendAsync(open, named, delivery, note), CancellationToken.None);
        await sending.WaitAsync(s_startPatience, time, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!sending.IsCompleted && channel.Current is null)
        {
            report.OnWaitingForStart();
        }

        await sending.ConfigureAwait(false);
    }

    private Task SendAsync(INodeChannel open, LocalConnection[] named, Delivery delivery, byte[] note)
    {
        IReadOnlyList<Member> all = delivery.Keys.Length > 0 ? open.Recipients : [];
        IReadOnlyList<Member> servers = mutes.Choose(all, delivery.Keys, delivery.Stamp);
        List<Task>? waiting = null;
        for (int i = 0; i < servers.Count; i++)
        {
            ValueTask<bool> sending = open.SendAsync(servers[i], note, CancellationToken.None);
            if (!sending.IsCompletedSuccessfully)
            {
                (waiting ??= []).Add(sending.AsTask());
            }
        }

        report.OnSent(servers.Count, all.Count - servers.Count);
        Deliver(delivery, sender: null);

        // A hub may close the connection next, or return a result. Neither must overtake what it has awaited.
        foreach (LocalConnection connection in named)
        {
            connection.Write(new ClientMessage(delivery.Payloads) { IsDirect = true });
            if (connection.WhenWrittenAsync(time) is { IsCompleted: false } writing)
            {
                (waiting ??= []).Add(writing);
            }
        }

        return waiting is null ? Task.CompletedTask : Task.WhenAll(waiting);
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
