using Microsoft.AspNetCore.SignalR;

namespace NodeGroups.SignalR;

/// <summary>Tells who is connected to a hub, on all servers. Get it from the container. Thread-safe.</summary>
/// <typeparam name="THub">The hub.</typeparam>
/// <remarks>Each call asks every server, and waits at most five seconds for the answers.</remarks>
public interface IHubPresence<THub>
    where THub : Hub
{
    /// <summary>Finds all connections of the hub.</summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The connections, and the servers that did not answer.</returns>
    Task<HubPresence> GetAllAsync(CancellationToken cancellationToken = default);

    /// <summary>Finds the connections of a user.</summary>
    /// <param name="userId">The user, as in <see cref="HubCallerContext.UserIdentifier"/>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The connections, and the servers that did not answer.</returns>
    Task<HubPresence> GetUserAsync(string userId, CancellationToken cancellationToken = default);

    /// <summary>Finds the connections in a SignalR group.</summary>
    /// <param name="groupName">The group.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The connections, and the servers that did not answer.</returns>
    Task<HubPresence> GetGroupAsync(string groupName, CancellationToken cancellationToken = default);
}
