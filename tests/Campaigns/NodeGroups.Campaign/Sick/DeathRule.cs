using Microsoft.Extensions.Hosting;

namespace NodeGroups.Campaign;

/// <summary>The rule that no healthy instance declares another healthy one dead.</summary>
internal sealed class DeathRule(Shop shop, INode node) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await foreach (GroupViewChange change in node.All.WatchAsync(stoppingToken))
        {
            foreach (Member dead in change.Failed)
            {
                if (IsHealthy(node.Id) && IsHealthy(dead.Id))
                {
                    shop.Referee.Report($"{node.Name} has declared {dead.Name} dead, although both are healthy.");
                }
            }
        }
    }

    private bool IsHealthy(NodeId id) => !shop.Ward.IsSick(id) && shop.Ready.Exists(one => one.Node.Id == id);
}
