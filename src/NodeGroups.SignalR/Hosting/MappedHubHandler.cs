using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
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
    public MappedHubHandler(
        HubLifetimeManager<THub> manager,
        IHubProtocolResolver resolver,
        IOptions<HubOptions> allOptions,
        IOptions<HubOptions<THub>> hubOptions,
        ILoggerFactory loggers,
        IUserIdProvider users,
        IServiceScopeFactory scopes)
        : base(manager, resolver, allOptions, hubOptions, loggers, users, scopes)
    {
        // An application can give a single hub another manager.
        (manager as NodeGroupsHubLifetimeManager<THub>)?.OnMapped();
    }
}
