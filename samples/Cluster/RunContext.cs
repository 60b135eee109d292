using System.Diagnostics;
using Cluster.Nodes;
using Cluster.Reports;
using NodeGroups;
using NodeGroups.Protocol;

namespace Cluster;

/// <summary>The state that the phases of a run share.</summary>
internal sealed class RunContext(ClusterArguments arguments, IRunLog log)
{
    public ClusterArguments Arguments { get; } = arguments;

    public IRunLog Log { get; } = log;

    /// <summary>Gets an id that no other run has.</summary>
    public string ClusterId { get; } = $"sample-{Environment.ProcessId}-{Stopwatch.GetTimestamp()}";

    /// <summary>Gets the generator of the run's random choices, which derive from its seed.</summary>
    public DeterministicRandom Random { get; } = new DeterministicRandom(arguments.Seed).Split("run");

    /// <summary>Gets the key of all nodes, which children get from their parent; null for plain text.</summary>
    public ClusterSecurity? Security { get; } =
        arguments.Secure ? ClusterSecurity.FromKey(ClusterSecurity.CreateKey()) : null;

    /// <inheritdoc cref="SystemLimits.AreDescriptorsScarce"/>
    public bool AreDescriptorsScarce { get; } = SystemLimits.AreDescriptorsScarce(arguments);

    /// <summary>Gets or sets the parent of the child processes; null in one process.</summary>
    public Node? Coordinator { get; set; }

    /// <summary>Gets the launcher of the child processes, which counts them.</summary>
    public ChildCensus Children { get; } = new();

    /// <summary>Gets the nodes that run, in the order of their index.</summary>
    public List<NodeHandle> Nodes { get; } = [];

    /// <summary>Gets the watch that ends the run when a child is lost.</summary>
    public LossWatch Losses { get; } = new();

    /// <summary>Gets the problems; none after a successful run.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>
    /// Chooses a node that will contact all others. A large cluster always uses the same node, so that it needs one
    /// extra connection for each node instead of one for each pair.
    /// </summary>
    public NodeHandle ChooseSenderToAll() => Arguments.IsLarge ? Nodes[^1] : Nodes[Random.NextInt32(Nodes.Count)];

    /// <summary>
    /// In a large cluster, waits for the repair rounds that follow rumors, so that they do not affect the next
    /// measurement.
    /// </summary>
    public Task CalmDownAsync(int rumors, CancellationToken cancellationToken) => Arguments.IsLarge
        ? Task.Delay(TimeSpan.FromMilliseconds(2 * rumors * Nodes.Count), cancellationToken)
        : Task.CompletedTask;

    /// <summary>Reads the counters of all nodes.</summary>
    public async Task<NodeCounts[]> CountAsync(CancellationToken cancellationToken) =>
        await Task.WhenAll(Nodes.Select(node => node.GetCountsAsync(cancellationToken)));
}
