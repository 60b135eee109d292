using System.Text.Json.Serialization;

namespace NodeGroups;

/// <summary>A request that carries new, changed or removed services and schedules of a group to a member.</summary>
internal sealed record LedgerChange(GroupName Group, IReadOnlyList<LedgerEntry> Entries)
{
    /// <summary>Gets the services whose own code waits for the change; see
    /// <see cref="ServiceCodeRunner.Waiting"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Waiting { get; init; }
}

/// <summary>A member's reply to a change of a service or schedule.</summary>
/// <param name="IsStale">Whether the member knows a newer entry, and changed nothing.</param>
/// <param name="HasChanged">Whether anything changed on the member.</param>
/// <param name="Version">The highest version in the member's list of services and schedules.</param>
internal sealed record LedgerReply(bool IsStale, bool HasChanged, long Version);

/// <summary>The key and version of one service or schedule, by which two members compare their lists of a group's
/// services and schedules.</summary>
internal sealed record LedgerVersion(string Key, long Version, NodeId Writer);

/// <summary>The count and hash of a group's services and schedules, including tombstones. Members with equal summaries
/// skip the full comparison.</summary>
internal sealed record LedgerSummary(GroupName Group, int Count, ulong Hash);

/// <summary>Lists the sender's versions of a group's services and schedules, and requests the entries that the sender
/// lacks or has in an older version.</summary>
internal sealed record LedgerRequest(GroupName Group, IReadOnlyList<LedgerVersion> Known);

/// <summary>The reply to a <see cref="LedgerRequest"/>, with the services and schedules in which two members
/// differ.</summary>
/// <param name="Entries">The entries that are missing or outdated on the requester, as many as fit into a
/// message.</param>
/// <param name="HasMore">Whether more such entries remain.</param>
/// <param name="Wanted">The keys of the entries that are missing or outdated on the replying member.</param>
/// <param name="Options">The group's options; null if they hold a function, which cannot be sent.</param>
internal sealed record LedgerDifference(
    IReadOnlyList<LedgerEntry> Entries, bool HasMore, IReadOnlyList<string> Wanted, GroupOptionsData? Options)
{
    /// <summary>Gets whether the replying member has just joined and may lack entries itself.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsCatchingUp { get; init; }
}
