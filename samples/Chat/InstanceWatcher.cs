using Microsoft.AspNetCore.SignalR;
using NodeGroups;

namespace Chat;

/// <summary>Lets the pages ask again who is online when the instances change, because one that dies cannot say that its
/// clients are gone.</summary>
internal sealed class InstanceWatcher(INode node, IHubContext<ChatHub, IChatClient> hub) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await foreach (GroupViewChange change in node.All.WatchAsync(stoppingToken))
        {
            await hub.Clients.All.OnlineChanged();
        }
    }
}
