using Microsoft.AspNetCore.SignalR;

namespace NodeGroups.UpgradeHost;

/// <summary>The hub of <see cref="HubCheck"/>.</summary>
internal sealed class UpgradeHub : Hub
{
    public const string Path = "/hub";

    /// <summary>Returns the caller's id. SignalR runs no method before the backplane knows the connection.</summary>
    public string GetConnectionId() => Context.ConnectionId;
}
