using Microsoft.AspNetCore.SignalR;

namespace NodeGroups.SignalR;

/// <summary>Finds out who is connected to a hub, across all instances. This service is thread-safe, and is available
/// from dependency injection.</summary>
/// <typeparam name="THub">The hub.</typeparam>
/// <remarks>Each call queries every instance, and waits at most five seconds for the replies.</remarks>
public interface IHubPresence<THub>
    where THub : Hub
{
    /// <summary>Finds all connections of the hub.</summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The connections, and the instances that did not respond.</returns>
    Task<HubPresence> GetAllAsync(CancellationToken cancellationToken = default);

    /// <summary>Finds the connections of a user.</summary>
    /// <param name="userId">The user, as in <see cref="HubCallerContext.UserIdentifier"/>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The connections, and the instances that did not respond.</returns>
    Task<HubPresence> GetUserAsync(string userId, CancellationToken cancellationToken = default);

    /// <summary>Finds the connections in a SignalR group.</summary>
    /// <param name="groupName">The group.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The connections, and the instances that did not respond.</returns>
    Task<HubPresence> GetGroupAsync(string groupName, CancellationToken cancellationToken = default);
}
