using Microsoft.AspNetCore.SignalR;

namespace NodeGroups.DeployedApp;

/// <summary>The hub, to which each instance connects one client.</summary>
internal sealed class NewsHub : Hub
{
    public const string Path = "/hub";
    public const string ClientMethod = "Receive";

    /// <summary>Returns the caller's id. SignalR runs no method before the backplane knows the connection.</summary>
    public string GetConnectionId() => Context.ConnectionId;
}
