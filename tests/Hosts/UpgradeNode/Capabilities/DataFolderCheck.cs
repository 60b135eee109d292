using System.Text.Json;

namespace NodeGroups.UpgradeHost;

/// <summary>Checks that a data folder has exactly the values with which its previous node stopped.</summary>
internal sealed class DataFolderCheck(INode node, string folder) : CapabilityCheck
{
    private readonly string _snapshotFile = $"{folder}.json";

    /// <summary>Reads the folder before the real node starts. It uses a node without seeds, because peers would supply
    /// whatever the folder lacks.</summary>
    public async Task ReadAloneAsync()
    {
        if (!File.Exists(_snapshotFile))
        {
            return;
        }

        Snapshot expected = JsonSerializer.Deserialize<Snapshot>(await File.ReadAllTextAsync(_snapshotFile))!;
        await using Node alone = await Node.StartAsync(new NodeOptions { DataFolder = folder });
        IReadOnlyDictionary<string, string> found = await ReadEntriesAsync(alone);
        if (found.Count > 0 && found.ToHashSet().SetEquals(expected.Entries))
        {
            Findings.RecordReceived(expected.Writer);
        }
        else
        {
            Findings.RecordProblem(
                $"The folder of {expected.Writer} has {JsonSerializer.Serialize(found)} "
                + $"instead of {JsonSerializer.Serialize(expected.Entries)}.");
        }
    }

    public override async Task StopAsync()
    {
        Snapshot snapshot = new(node.Name, await ReadEntriesAsync(node));
        await File.WriteAllTextAsync(_snapshotFile, JsonSerializer.Serialize(snapshot));
    }

    private static async Task<IReadOnlyDictionary<string, string>> ReadEntriesAsync(INode reader) =>
        (await reader.All.GetValuesAsync(ValueCheck.Map)).Entries;

    private sealed record Snapshot(string Writer, IReadOnlyDictionary<string, string> Entries);
}
