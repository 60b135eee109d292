using NodeGroups.Values;

namespace NodeGroups.UpgradeHost;

/// <summary>Writes one lasting value, and in each step one for each peer, which that peer removes. Afterwards every
/// node must have exactly the lasting values, also those of nodes that left before it started.</summary>
internal sealed class ValueCheck(INode node) : CapabilityCheck
{
    private ISharedValues<string> _values = null!;

    /// <summary>Gets the map, in which each value is the name of its writer.</summary>
    public static ValueMap<string> Map { get; } = ValueMap.Create<string>("upgrade.writers");

    public override async Task StartAsync()
    {
        _values = await node.All.GetValuesAsync(Map);
        await _values.SetAsync(node.Name, node.Name);
    }

    protected override async Task PrepareAsync(CheckRequest request, CancellationToken limit)
    {
        foreach (string peer in request.Peers)
        {
            await _values.SetAsync(KeyOf(request, node.Name, peer), node.Name, limit);
        }
    }

    protected override async Task ActAsync(CheckRequest request, CancellationToken limit)
    {
        foreach (string peer in request.Peers)
        {
            string key = KeyOf(request, peer, node.Name);
            await WaitForAsync($"the value '{key}'", () => _values.GetValueOrDefault(key, "") == peer, limit);
            Findings.RecordReceived(peer);
            await _values.RemoveAsync(key, limit);
        }
    }

    protected override Task VerifyAsync(CheckRequest request, CancellationToken limit)
    {
        string[] writers = [node.Name, .. request.Peers, .. request.Stopped];
        HashSet<KeyValuePair<string, string>> lasting = [.. writers.Select(name => KeyValuePair.Create(name, name))];
        return WaitForAsync(
            "a complete copy with exactly the lasting values",
            () => _values.IsComplete && lasting.SetEquals(_values.Entries),
            limit);
    }

    private static string KeyOf(CheckRequest request, string writer, string remover) =>
        $"{request.Step}/{writer}/{remover}";
}
