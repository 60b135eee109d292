using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace NodeGroups.SignalR;

/// <summary>SignalR's own handler of connections, which also makes this node a server of the hub. <c>MapHub</c> creates
/// the handler, and <c>IHubContext</c> does not, so this tells a server from a worker before a client comes.</summary>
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

    /// <summary>Fails the handshake of a client that reconnects in the moment before the web server closes its port. SignalR closes
    /// its connections only once, so the web server would wait for this one until the host's time is over.</summary>
    public override Task OnConnectedAsync(ConnectionContext connection) => _isClosed ? Task.CompletedTask : base.OnConnectedAsync(connection);
}
