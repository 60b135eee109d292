namespace NodeGroups.UpgradeHost;

/// <summary>Checks that a node which has only a seeds folder finds all running nodes.</summary>
/// <remarks>The first node of a version has only peers of the other, so no third node can introduce them.</remarks>
internal sealed class SeedsFolderCheck(INode node) : CapabilityCheck
{
    /// <summary>Replaces a node's seed nodes with the folder.</summary>
    public static void Configure(NodeOptions options, string sharedFolder)
    {
        options.Seeds.Clear();
        options.SeedsFolder = Path.Combine(sharedFolder, "seeds");
    }

    protected override async Task PrepareAsync(CheckRequest request, CancellationToken limit)
    {
        foreach (string peer in request.Peers)
        {
            await WaitForAsync(
                $"the member {peer}", () => node.All.View.Members.Any(member => member.Name == peer), limit);
            Findings.RecordReceived(peer);
        }
    }
}
