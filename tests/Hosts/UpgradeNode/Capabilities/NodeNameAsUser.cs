using Microsoft.AspNetCore.SignalR;

namespace NodeGroups.UpgradeHost;

/// <summary>Names the user of an instance's only client after the instance's node.</summary>
internal sealed class NodeNameAsUser(INode node) : IUserIdProvider
{
    public string GetUserId(HubConnectionContext connection) => node.Name;
}
