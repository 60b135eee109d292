namespace NodeGroups.Trials;

/// <summary>Leads the nodes of an upgrade through the checks in <c>tests/Hosts/UpgradeNode/Capabilities</c>, and keeps
/// their data folders.</summary>
internal sealed class CapabilityRun(string[] capabilities, int atATime) : IDisposable
{
    private static readonly string[] s_phases = ["prepare", "act", "verify"];

    private readonly DirectoryInfo _folders = Directory.CreateTempSubdirectory("nodegroups-upgrade-");
    private int _step;

    public IReadOnlyList<string> Capabilities => capabilities;

    /// <summary>Creates a run in which both versions must use every capability that a program lists.</summary>
    public static async Task<CapabilityRun> CreateAsync(
        string program, int atATime, CancellationToken cancellationToken) =>
        new(await UpgradeNode.ListCapabilitiesAsync(program, cancellationToken), atATime);

    /// <summary>Returns the data folder of a node, by its place in the order of starts. The node that it replaces still
    /// runs, so it inherits the folder of the one before that.</summary>
    public string FolderOf(int index) => Path.Combine(_folders.FullName, $"data-{index % (atATime + 1)}");

    /// <summary>Has the running nodes use each capability with each other.</summary>
    /// <returns>A sentence for each problem.</returns>
    public async Task<List<string>> CheckAsync(
        IReadOnlyList<UpgradeNode> all, IReadOnlyList<UpgradeNode> running, CancellationToken cancellationToken)
    {
        int step = ++_step;
        string[] stopped = [.. all.Except(running).Select(node => node.Name)];
        foreach (string phase in s_phases)
        {
            await Task.WhenAll(running.Select(node =>
            {
                string[] peers = [.. running.Except([node]).Select(peer => peer.Name)];
                return node.CheckAsync(new { step, phase, peers, stopped }, cancellationToken);
            }));
        }

        return
        [
            .. running.SelectMany(node => node.Findings
                .Where(one => one.Value.Problem is not null)
                .Select(one => $"{node.Name}, {one.Key}: {one.Value.Problem}")),
        ];
    }

    public void Dispose() => _folders.Delete(recursive: true);
}
