using System.Collections.Concurrent;

namespace NodeGroups.UpgradeHost;

/// <summary>What one node has seen of one capability since its start. Thread-safe.</summary>
internal sealed class Findings
{
    private string? _problem;

    /// <summary>Gets the first problem. Later ones mostly follow from it.</summary>
    public string? Problem => Volatile.Read(ref _problem);

    /// <summary>Gets how much has arrived correctly, by the name of the node that it came from.</summary>
    public ConcurrentDictionary<string, int> Received { get; } = new();

    public void RecordProblem(string problem) => Interlocked.CompareExchange(ref _problem, problem, null);

    public void RecordReceived(string origin) => Received.AddOrUpdate(origin, 1, (_, count) => count + 1);
}
