using NodeGroups.Channels;

namespace NodeGroups.SignalR;

/// <summary>
/// Announces to other nodes whether this node is a SignalR <em>server</em>, which accepts clients, or a
/// <em>worker</em>, which only sends. A node is a worker until it maps the hub or gets a connection. Thread-safe.
/// </summary>
internal sealed class RoleAnnouncer(ServerRequests requests, HubDiagnostics diagnostics)
{
    private static readonly TimeSpan s_ackTimeout = TimeSpan.FromSeconds(3);
    private static readonly byte[] s_worker = HubPacketWriter.Write(Mute.Everything);
    private static readonly byte[] s_server = HubPacketWriter.Write(new Request(0, Unmute.Everything));

    /// <summary>Ensures that the role "worker" is never sent after the role "server".</summary>
    private readonly Lock _lock = new();
    private readonly HashSet<NodeId> _notified = [];
    private INodeChannel? _channel;

    /// <summary>Completes when the others know that this is a server; null while it is a worker.</summary>
    private volatile Task? _becomingServer;

    /// <summary>
    /// Announces the role to all nodes. A server does so too, because workers then reply with their role.
    /// </summary>
    public void Announce(INodeChannel channel)
    {
        lock (_lock)
        {
            _channel = channel;
            foreach (Member node in channel.Recipients)
            {
                Notify(channel, node);
            }
        }
    }

    /// <summary>If this node is a worker, announces that to a sender that has not been notified yet.</summary>
    public void OnMessageFrom(Member node)
    {
        if (_becomingServer is not null)
        {
            return;
        }

        lock (_lock)
        {
            if (_becomingServer is null && _channel is { } channel && _notified.Add(node.Id))
            {
                Notify(channel, node);
            }
        }
    }

    /// <summary>Records that a node may no longer know the role.</summary>
    public void Forget(Member node)
    {
        lock (_lock)
        {
            _notified.Remove(node.Id);
        }
    }

    /// <summary>Makes this node a server, and waits until the others send to it.</summary>
    public Task BecomeServerAsync()
    {
        lock (_lock)
        {
            return _becomingServer ??= Task.WhenAll((_channel?.Recipients ?? []).Select(AnnounceServerAsync));
        }
    }

    private void Notify(INodeChannel channel, Member node)
    {
        try
        {
            _ = channel.SendAsync(node, _becomingServer is null ? s_worker : s_server).AsTask();
        }
        catch (ObjectDisposedException)
        {
            // The other node learns from the channel that it was closed.
        }
    }

    private async Task AnnounceServerAsync(Member node)
    {
        if (await requests.RequestAsync(node, Unmute.Everything, s_ackTimeout, CancellationToken.None)
            .ConfigureAwait(false) is null)
        {
            diagnostics.OnRoleUnconfirmed(node);
        }
    }
}
