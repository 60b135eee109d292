namespace NodeGroups;

/// <summary>The status of a cluster as one of its nodes sees it: the current members, the failed members and recent
/// changes. Immutable.</summary>
/// <remarks>Get one with <see cref="ClusterStatusExtensions.GetClusterStatusAsync(INode, CancellationToken)"/>.
/// </remarks>
public sealed record ClusterStatus
{
    /// <summary>The maximum number of members that a report lists, which is 2,000. The report's counts still cover all
    /// members.</summary>
    /// <remarks>A report lists fewer members if it would otherwise not fit in a frame.</remarks>
    public const int MemberLimit = 2_000;

    /// <summary>Gets the cluster ID; see <see cref="NodeOptions.ClusterId"/>.</summary>
    public required string ClusterId { get; init; }

    /// <summary>Gets the ID of the node that made the report.</summary>
    public required NodeId Reporter { get; init; }

    /// <summary>Gets the name of the node that made the report.</summary>
    public required string ReporterName { get; init; }

    /// <summary>Gets the address of the node that made the report.</summary>
    public required NodeAddress ReporterAddress { get; init; }

    /// <summary>Gets the number of members in view, including the reporting node and suspect members.</summary>
    public required int PresentCount { get; init; }

    /// <summary>Gets how many of the members in <see cref="PresentCount"/> are suspect, because they are not
    /// responding.</summary>
    public int SuspectedCount { get; init; }

    /// <summary>Gets the number of failed members.</summary>
    /// <value>A member counts for an hour after its failure, or until it is replaced by a member with the same address
    /// or a new member with the same name. Members that left do not count.</value>
    public int FailedCount { get; init; }

    /// <summary>Gets the members. Failed members come first, followed by suspect members, slow members and the rest,
    /// each sorted by name.</summary>
    public IReadOnlyList<MemberSummary> Members { get; init; } = [];

    /// <summary>Gets the latest changes, the newest first; at most 200.</summary>
    public IReadOnlyList<MemberChange> Changes { get; init; } = [];

    /// <summary>Gets the connections that were most recently rejected anywhere in the cluster. The list can explain why
    /// a node is missing, for example because that node has a different cluster key.</summary>
    /// <value>The latest first; at most 8. See <see cref="NodeStatus.Refusals"/>.</value>
    public IReadOnlyList<ConnectionRefusal> Refusals { get; init; } = [];

    /// <summary>Gets the groups of all members, sorted by name, except that groups with failed members come
    /// first.</summary>
    public IReadOnlyList<GroupSummary> Groups { get; init; } = [];

    /// <summary>Gets the reporting node's traffic in intervals of five seconds, the oldest first.</summary>
    /// <value>Up to ten minutes of samples. A node starts to record them when its first report is requested.</value>
    public IReadOnlyList<TrafficSample> Traffic { get; init; } = [];

    /// <summary>Gets a one-sentence summary of the cluster's health.</summary>
    /// <value>For example <c>2 of 12 nodes have failed</c> or <c>All 12 nodes are up</c>.</value>
    public string Summary
    {
        get
        {
            int all = PresentCount + FailedCount;
            string verb = SuspectedCount == 1 ? "is" : "are";
            return FailedCount > 0 ? $"{FailedCount} of {all} nodes {(FailedCount == 1 ? "has" : "have")} failed"
                : SuspectedCount > 0 ? $"{SuspectedCount} of {all} nodes {verb} not responding"
                : all == 1 ? "1 node is up, and it is alone"
                : all == 2 ? "Both nodes are up"
                : $"All {all} nodes are up";
        }
    }

    /// <summary>Gets a sentence that says which versions the members run.</summary>
    /// <value>For example <c>3 nodes run 1.2.0, 1 runs 1.1.0</c>. Empty if no member has reported its
    /// <see cref="NodeStatus.ApplicationVersion"/>.</value>
    public string Versions { get; init; } = string.Empty;

    /// <summary>Gets a sentence that says which cluster keys the members use and accept.</summary>
    /// <value>For example <c>2 use 2aec7262, 1 uses 9f0c11aa; all accept 2aec7262, 9f0c11aa</c>. Empty if no member has
    /// a key.</value>
    public string Keys { get; init; } = string.Empty;

    /// <summary>Gets a description of each <see href="../docs/cron.md#see-a-result-and-run-a-job-again">cron job</see>
    /// whose last run has failed, for at most 50 jobs.</summary>
    public IReadOnlyList<string> FailedCronJobs { get => field ?? []; init; }

    /// <summary>Returns a string for display.</summary>
    /// <returns>The summary.</returns>
    public override string ToString() => Summary;
}
