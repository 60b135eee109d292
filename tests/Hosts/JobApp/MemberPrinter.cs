using NodeGroups.DeployedApp;

namespace NodeGroups.JobApp;

/// <summary>Prints the node's ID, and then the IDs and the number of the members in each view.</summary>
internal sealed class MemberPrinter(INode node) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        Journal.Write("node", node.Id.ToString());
        await foreach (GroupViewChange change in node.All.WatchAsync(stoppingToken))
        {
            IReadOnlyList<Member> members = change.Current.Members;
            Journal.Write("members", string.Join(',', members.Select(static member => member.Id)), members.Count);
        }
    }
}
