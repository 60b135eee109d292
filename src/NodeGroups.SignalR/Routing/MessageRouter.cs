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
    /// <exception cref="ArgumentException">The message is too large.</exception>
    public Task SendAsync(RouteKey[] keys, string[] excluded, HubMessage message, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
        {
            return Task.FromCanceled(cancellationToken);
        }

        // All that can fail comes first, so that either every client gets the message or none.
        SerializedMessage[] payloads = protocols.Serialize(message);
        Delivery local = new(mutes.Now, keys, excluded, payloads);
        Delivery remote = keys is [{ Kind: RouteKind.Connection }, ..] ? WithoutLocalConnections(local) : local;
        byte[] note = NoteWriter.Write(remote);
        return channel.Current is { } open
            ? SendAsync(open, local, remote.Keys, note, cancellationToken)
            : SendLaterAsync(local, remote.Keys, note, cancellationToken);
    }

    /// <summary>Takes the message of another server.</summary>
    public void Receive(Member sender, Delivery delivery)
    {
        report.OnReceived();
        Deliver(delivery, sender);
    }

    private Delivery WithoutLocalConnections(Delivery delivery) =>
        delivery with { Keys = Array.FindAll(delivery.Keys, key => connections.Find(key).Length == 0) };

    private async Task SendLaterAsync(
        Delivery local, RouteKey[] remoteKeys, byte[] note, CancellationToken cancellationToken)
    {
        Task sending =
            channel.UseAsync(open => SendAsync(open, local, remoteKeys, note, cancellationToken), cancellationToken);
        await sending.WaitAsync(s_startPatience, time, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!sending.IsCompleted && channel.Current is null)
        {
            report.OnWaitingForStart();
        }

        await sending.ConfigureAwait(false);
    }

    private Task SendAsync(
        INodeChannel open, Delivery local, RouteKey[] remoteKeys, byte[] note, CancellationToken cancellationToken)
    {
        IReadOnlyList<Member> all = remoteKeys.Length > 0 ? open.Recipients : [];
        IReadOnlyList<Member> servers = mutes.Choose(all, remoteKeys, local.Stamp);
        List<Task>? waiting = null;
        for (int i = 0; i < servers.Count; i++)
        {
            // The token ends only the caller's wait. Otherwise some servers would get the message and others not.
            ValueTask<bool> sending = open.SendAsync(servers[i], note, CancellationToken.None);
            if (!sending.IsCompletedSuccessfully)
            {
                (waiting ??= []).Add(sending.AsTask());
            }
        }

        report.OnSent(servers.Count, all.Count - servers.Count);
        Deliver(local, sender: null);

        // A hub may close the connection next, or return a result. Neither must overtake what it has awaited.
        for (int i = 0; remoteKeys.Length < local.Keys.Length && i < local.Keys.Length; i++)
        {
            if (connections.Find(local.Keys[i]) is [var named]
                && named.WhenWrittenAsync(time) is { IsCompleted: false } writing)
            {
                (waiting ??= []).Add(writing);
            }
        }

        return waiting is null ? Task.CompletedTask : Task.WhenAll(waiting).WaitAsync(cancellationToken);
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
