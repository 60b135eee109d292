using Microsoft.AspNetCore.SignalR;

namespace NodeGroups.SignalR;

/// <summary>Implements <see cref="IHubPresence{THub}"/> by forwarding to the hub's backplane.</summary>
internal sealed class HubPresenceService<THub>(HubBackplane<THub> backplane) : IHubPresence<THub>
    where THub : Hub
{
    public Task<HubPresence> GetAllAsync(CancellationToken cancellationToken) =>
        backplane.Value.Presence.FindAsync(RouteKey.All, cancellationToken);

    public Task<HubPresence> GetUserAsync(string userId, CancellationToken cancellationToken) =>
        backplane.Value.Presence.FindAsync(RouteKey.User(userId), cancellationToken);

    public Task<HubPresence> GetGroupAsync(string groupName, CancellationToken cancellationToken) =>
        backplane.Value.Presence.FindAsync(RouteKey.Group(groupName), cancellationToken);
}
