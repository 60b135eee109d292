using Microsoft.AspNetCore.SignalR;
using NodeGroups.Channels;

namespace NodeGroups.SignalR;

/// <summary>
/// Registers SignalR connections, and adds them to groups or removes them. Once a change has completed, it applies to
/// every later send on any server. Thread-safe.
/// </summary>
internal sealed class GroupChanges(
    ConnectionTable connections,
    GrantedMutes grants,
    HubChannel channel,
    ServerList servers,
    RoleAnnouncer role,
    ServerRequests requests,
    HubDiagnostics diagnostics,
    TimeProvider time)
{
    private static readonly TimeSpan s_searchTimeout = TimeSpan.FromSeconds(30);

    public async Task ConnectAsync(HubConnectionContext context)
    {
        LocalConnection connection = new(context, channel, diagnostics, time);
        RouteKey[] keys = connection.UserId.Length > 0
            ? [RouteKey.All, RouteKey.Connection(connection.Id), RouteKey.User(connection.UserId)]
            : [RouteKey.All, RouteKey.Connection(connection.Id)];

        // Register the connection before any wait, because the client already expects broadcasts.
        connections.Add(connection, keys);
        await Task.WhenAll([role.BecomeServerAsync(), .. keys.Select(grants.LiftAsync)]).ConfigureAwait(false);
        try
        {
            // Until the channel is open, not all servers send to this server.
            await channel.GetAsync(context.ConnectionAborted).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (context.ConnectionAborted.IsCancellationRequested)
        {
            // SignalR can release the connection only when this has returned.
        }
    }

    public void Disconnect(HubConnectionContext context)
    {
        if (connections.FindById(context.ConnectionId) is { } connection)
        {
            connections.Remove(connection);
            connection.End();
        }
    }

    /// <summary>
    /// Changes the groups of a connection on the server that has it. An unknown connection is ignored.
    /// </summary>
    /// <exception cref="TimeoutException">A server that may have the connection has not answered.</exception>
    public async Task ChangeAsync(GroupChange change)
    {
        if (connections.FindById(change.ConnectionId) is { } connection)
        {
            await ApplyAsync(connection, change).ConfigureAwait(false);
            return;
        }

        INodeChannel open = await channel.GetAsync(CancellationToken.None).ConfigureAwait(false);

        // A failed server may only be partitioned. It gets the change when it returns, unless its queue has overflowed.
        (Answer? found, List<Member> silent) = await requests
            .SearchAsync(servers.In(open), change, s_searchTimeout, CancellationToken.None).ConfigureAwait(false);
        if (found is null && silent.Find(one => servers.Contains(open, one)) is { } server)
        {
            throw new TimeoutException(
                $"The instance {server} did not acknowledge the group change for connection "
                + $"'{change.ConnectionId}' in time. The change may still take effect.");
        }
    }

    /// <summary>Makes a change for another server.</summary>
    public async Task ServeAsync(Member requester, long requestId, GroupChange change)
    {
        LocalConnection? connection = connections.FindById(change.ConnectionId);
        if (connection is not null)
        {
            await ApplyAsync(connection, change).ConfigureAwait(false);
        }

        channel.Post(requester, new Answer(requestId, IsFound: connection is not null));
    }

    private Task ApplyAsync(LocalConnection connection, GroupChange change)
    {
        RouteKey key = RouteKey.Group(change.GroupName);
        if (!change.IsJoin)
        {
            connections.Leave(connection, key);
            return Task.CompletedTask;
        }

        connections.Join(connection, key);
        return grants.LiftAsync(key);
    }
}
