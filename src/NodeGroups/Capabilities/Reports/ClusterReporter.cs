using System.Text.Json;
using NodeGroups.Protocol;
using NodeGroups.Transport;
using NodeGroups.Values;

namespace NodeGroups.Runtime;

/// <summary>Builds the <see cref="ClusterStatus"/> report from this node's view and the members' statuses.
/// Thread-safe.</summary>
internal sealed class ClusterReporter(
    NodeContext context, Func<NodeTotals> readTotals, Func<string, IEnumerable<(string Key, byte[] Value)>> readMap)
    : IDisposable
{
    private readonly MemberHistory _history = context.History;
    private readonly MemberStatuses _statuses = new(context);
    private readonly TrafficHistory _traffic = new(context.Options.TimeProvider, readTotals);

    public async ValueTask<ClusterStatus> ReadAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<TrafficSample> traffic = _traffic.Read();
        IReadOnlyDictionary<NodeId, MemberSample> samples =
            await _statuses.GetAsync(cancellationToken).ConfigureAwait(false);
        IReadOnlyList<Member> present = context.Node.All.View.Members;
        IReadOnlyList<MemberLoss> losses = _history.Losses;
        NodeStatus?[] answers = [.. present.Select(member => samples.GetValueOrDefault(member.Id)?.Status)];
        HashSet<NodeId> slow = FindSlow(answers);
        ClusterStatus status = new()
        {
            ClusterId = context.Options.ClusterId,
            Reporter = context.Id,
            ReporterName = context.Name,
            ReporterAddress = context.Address,
            PresentCount = present.Count,
            SuspectedCount = present.Count(static member => member.Status == MemberStatus.Suspect),
            FailedCount = losses.Count,
            Members =
            [
                .. losses.Reverse().Select(Describe)
                    .Concat(present.Select(member => Describe(member, samples.GetValueOrDefault(member.Id), slow))
                        .OrderByDescending(static member => member.Status)
                        .ThenByDescending(static member => member.IsSlow)
                        .ThenBy(static member => member.Name, StringComparer.Ordinal))
                    .Take(ClusterStatus.MemberLimit),
            ],
            Changes = _history.Changes,
            Refusals = [.. MergeRefusals(samples)],
            Groups = [.. DescribeGroups(present, losses, samples.Values, ValueAgreement.Describe(present, answers))],
            Traffic = traffic,
            Versions = VersionSummary.Describe(answers),
            FailedCronJobs = CronFailures.Describe(readMap(CronFailures.Map), present),
            Keys = KeySummary.Describe([.. answers.Select(static answer => answer?.AcceptedKeys)]),
        };
        return TruncateTo(context.Runtime.PayloadLimit, status);
    }

    public void Dispose() => _traffic.Dispose();

    /// <summary>Returns the members that at least two others find slow, or one in a cluster of two. A single opinion is
    /// unreliable, because the observer itself may be slow or have low bandwidth.</summary>
    private static HashSet<NodeId> FindSlow(NodeStatus?[] answers) =>
    [
        .. answers.SelectMany(static answer => answer?.SlowMembers ?? [])
            .CountBy(static member => member)
            .Where(opinions => opinions.Value >= Math.Min(2, answers.Length - 1))
            .Select(static opinions => opinions.Key),
    ];

    /// <summary>Shortens the lists until the status fits a reply.</summary>
    private static ClusterStatus TruncateTo(int bytes, ClusterStatus status)
    {
        while (JsonSerializer.SerializeToUtf8Bytes(status, ReportsJson.Default.ClusterStatus).Length > bytes
            && status.Members.Count > 1)
        {
            status = status with
            {
                Members = [.. status.Members.Take(status.Members.Count / 2)],
                Changes = [.. status.Changes.Take(status.Changes.Count / 2)],
                Groups = [.. status.Groups.Take(status.Groups.Count / 2)],
            };
        }

        return status;
    }

    /// <summary>Returns the latest refusals. A node that several members refuse for one reason is one entry.</summary>
    private IEnumerable<ConnectionRefusal> MergeRefusals(IReadOnlyDictionary<NodeId, MemberSample> samples) =>
        samples.Where(sample => sample.Key != context.Id).SelectMany(static sample => sample.Value.Status.Refusals)
            .Concat(context.Transport.Refusals)
            .GroupBy(static refusal => (refusal.Peer, refusal.Reason))
            .Select(static same => same.MinBy(static refusal => refusal.Age)! with
            {
                Count = same.Sum(static refusal => refusal.Count),
            })
            .OrderBy(static refusal => refusal.Age)
            .Take(RefusalHistory.Limit);

    /// <summary>Returns the groups of all members.</summary>
    private static IEnumerable<GroupSummary> DescribeGroups(
        IReadOnlyList<Member> present,
        IReadOnlyList<MemberLoss> losses,
        IEnumerable<MemberSample> samples,
        Dictionary<GroupName, ValuesSummary> values)
    {
        ILookup<GroupName, HeldGroup> held = samples.SelectMany(static sample => sample.Status.HeldGroups)
            .ToLookup(static group => group.Group);
        Dictionary<GroupName, int> failed = losses.SelectMany(static loss => loss.Member.Groups)
            .Append(GroupName.All).CountBy(static group => group).ToDictionary();
        failed[GroupName.All] = losses.Count;
        Dictionary<GroupName, int> members = present.SelectMany(static member => member.Groups)
            .CountBy(static group => group).ToDictionary();
        members[GroupName.All] = present.Count;
        return members.Keys.Union(failed.Keys)
            .Select(group => new GroupSummary(
                group,
                members.GetValueOrDefault(group),
                failed.GetValueOrDefault(group),
                held[group].FirstOrDefault()?.Strategy ?? string.Empty)
            {
                RumorsLost = held[group].Sum(static one => one.RumorsLost),
                RumorsRepaired = held[group].Sum(static one => one.RumorsRepaired),
                Values = values.GetValueOrDefault(group),
            })
            .OrderByDescending(static group => group.FailedCount > 0)
            .ThenBy(static group => group.Name);
    }

    private MemberSummary Describe(MemberLoss loss) => new()
    {
        Id = loss.Member.Id,
        Name = loss.Member.Name,
        Address = loss.Member.Address,
        Status = MemberStatus.Dead,
        Since = context.Options.TimeProvider.GetElapsedTime(loss.At),
        Cause = loss.Cause,
        Groups = loss.Member.Groups,
        Tags = loss.Member.Tags,
    };

    private MemberSummary Describe(Member member, MemberSample? sample, HashSet<NodeId> slow) => new()
    {
        Id = member.Id,
        Name = member.Name,
        Address = member.Address,
        Status = member.Status,
        Since = _history.TimeInStatusOf(member.Id) ?? context.Runtime.Uptime,
        Groups = member.Groups,
        Tags = member.Tags,
        Version = sample?.Status.Version ?? string.Empty,
        ApplicationVersion = sample?.Status.ApplicationVersion ?? string.Empty,
        Uptime = sample is null ? null
            : sample.Status.Uptime + context.Options.TimeProvider.GetElapsedTime(sample.At),
        RoundTrip = sample?.RoundTrip,
        CallsPerSecond = sample?.RateOf(static totals => totals.CallsServed - totals.LibraryCallsServed),
        DropsPerSecond = sample?.RateOf(static totals => totals.MessagesDropped + totals.RumorsDropped),
        DataFolderProblem = sample?.Status.DataFolderProblem,
        RejectedSettings = sample?.Status.RejectedSettings ?? 0,
        HeldKeys = sample?.Status.HeldKeys ?? 0,
        FailingWork = sample?.Status.FailingWork ?? [],
        IsSlow = slow.Contains(member.Id),
    };
}
