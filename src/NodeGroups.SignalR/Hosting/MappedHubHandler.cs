using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace NodeGroups.SignalR;

/// <summary>Extends SignalR's connection handler to announce that this node accepts clients of the hub.</summary>
/// <remarks>
/// <c>MapHub</c> creates the handler, and <c>IHubContext</c> does not. That distinguishes a server from a worker, which
/// only sends, before the first client connects.
/// </remarks>
internal sealed class MappedHubHandler<
    [DynamicallyAccessedMembers(
        DynamicallyAccessedMemberTypes.PublicConstructors | DynamicallyAccessedMemberTypes.PublicMethods)] THub>
    : HubConnectionHandler<THub>
    where THub : Hub
{
    private volatile bool _isClosed;

    public MappedHubHandler(
        HubLifetimeManager<THub> manager,
        IHubProtocolResolver resolver,
        IOptions<HubOptions> allOptions,
        IOptions<HubOptions<THub>> hubOptions,
        ILoggerFactory loggers,
        IUserIdProvider users,
        IServiceScopeFactory scopes,
        IHostApplicationLifetime? lifetime = null)
        : base(manager, resolver, allOptions, hubOptions, loggers, users, scopes)
    {
        // An application can give a single hub another manager.
        (manager as NodeGroupsHubLifetimeManager<THub>)?.OnMapped();

        // Callbacks run in reverse order: this one after the withdrawal of the endpoints, and before SignalR closes its connections.
        lifetime?.ApplicationStopping.Register(() => _isClosed = true);
    }

    /// <summary>
    /// Fails the handshake of a client that reconnects just before the web server closes its port. SignalR closes its
    /// connections only once, so this connection would delay shutdown until the host's timeout.
    /// </summary>
    public override Task OnConnectedAsync(ConnectionContext connection) => _isClosed ? Task.CompletedTask : base.OnConnectedAsync(connection);
}
