using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using NodeGroups;

namespace Cluster.Reports;

/// <summary>
/// The result of a run, as printed with <c>--json</c>. Phases that were not reached are null. A phase that failed can
/// have partial results.
/// </summary>
/// <remarks>
/// <c>launch.totalMs</c> ends when all children are verified, and <c>converge.viewMs</c> starts there.
/// </remarks>
internal sealed record ClusterReport
{
    public required int Nodes { get; init; }

    public required string Mode { get; init; }

    public required string Strategy { get; init; }

    public required string Fanout { get; init; }

    public required ulong Seed { get; init; }

    public LaunchReport? Launch { get; init; }

    public ConvergeReport? Converge { get; init; }

    /// <summary>Gets the cost of idle nodes; left out if it was not measured.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RestReport? Rest { get; init; }

    public SpreadReport? Gossip { get; init; }

    public SpreadReport? Broadcast { get; init; }

    /// <summary>Gets the statistics of the tree; left out above 100 nodes.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SpreadReport? Tree { get; init; }

    /// <summary>Gets the route that <c>Auto</c> plans for the measured rumors, whichever strategy they took.</summary>
    [JsonConverter(typeof(JsonStringEnumConverter<PlannedStrategy>))]
    public PlannedStrategy? AutoRoute { get; init; }

    public CallsReport? Calls { get; init; }

    /// <summary>Gets the join of further nodes; left out if there were none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JoinReport? Join { get; init; }

    public KillReport? Kill { get; init; }

    public StopReport? Stop { get; init; }

    /// <summary>Gets why the run ended early; left out after a run to the end.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ErrorReport? Error { get; init; }
}

/// <summary>The result of launching the nodes.</summary>
/// <param name="TotalMs">The time until all nodes were running.</param>
/// <param name="PerNodeMsP50">The median startup time of one node.</param>
/// <param name="Key">The ID of the cluster key, or <c>plain</c>.</param>
internal sealed record LaunchReport(double TotalMs, double? PerNodeMsP50, string Key);

internal sealed record ConvergeReport(double ViewMs);

/// <summary>The resources that idle nodes use.</summary>
/// <param name="Connections">The mean number of open connections of a node.</param>
/// <param name="MostConnections">The most connections that any node has open.</param>
/// <param name="ConnectionsOpened">The connections that all nodes opened meanwhile.</param>
/// <param name="BytesPerSecond">The mean sending rate of a node.</param>
/// <param name="HeapKiB">This process's managed memory for each node; null for child processes.</param>
/// <param name="ResidentMiB">The memory of this whole process; null for child processes.</param>
/// <param name="CorePercent">The process's share of one core; null for child processes.</param>
internal sealed record RestReport(
    double Connections,
    long MostConnections,
    long ConnectionsOpened,
    double BytesPerSecond,
    long? HeapKiB,
    long? ResidentMiB,
    double? CorePercent);

internal sealed record CallsReport(double? GroupCallMsP50, double? GroupCallMsP99, int Replies, int Expected);

internal sealed record JoinReport(int Joined, double KnownToAllMs);

/// <summary>The result of killing some nodes.</summary>
/// <param name="Killed">Their number.</param>
/// <param name="DetectedByAllMs">The time until all other nodes had detected the failures.</param>
/// <param name="FalseDeaths">How often, in the whole run, a node declared a running one dead.</param>
internal sealed record KillReport(int Killed, double DetectedByAllMs, long FalseDeaths);

/// <summary>The error that ended a run early.</summary>
/// <param name="Step">The step that was running.</param>
/// <param name="Message">A description of the error.</param>
/// <param name="Node">The node that failed; null if none did.</param>
/// <param name="Pid">Its process id, if it was a child.</param>
/// <param name="ExitCode">The exit code, if the process has exited.</param>
internal sealed record ErrorReport(
    string Step, string Message, string? Node = null, int? Pid = null, int? ExitCode = null);

/// <summary>The result of stopping the nodes.</summary>
/// <param name="TotalMs">The duration of the shutdown. After a cancelled launch, it counts from the
/// cancellation.</param>
/// <param name="Orphans">The number of nodes that were forced to stop, or are still running.</param>
/// <param name="Nodes">The number of nodes to stop, without those killed earlier.</param>
internal sealed record StopReport(double TotalMs, int Orphans, int Nodes);

[JsonSerializable(typeof(ClusterReport))]
internal sealed partial class ReportJson : JsonSerializerContext
{
    /// <summary>Gets the context for printing, which uses camel case and does not escape plus signs.</summary>
    public static ReportJson Printed { get; } = new(new JsonSerializerOptions
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    });
}
