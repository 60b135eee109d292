using System.Text.Json.Serialization;

namespace NodeGroups;

/// <summary>Entries for a group's ledger, on the wire.</summary>
internal sealed record LedgerChange(GroupName Group, IReadOnlyList<LedgerEntry> Entries)
{
    /// <summary>Gets the services whose own code waits for the change; see <see cref="ServiceCode.Waiting"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Waiting { get; init; }
}

/// <summary>A member's answer to a change.</summary>
/// <param name="IsStale">Whether the member knows a newer entry, and changed nothing.</param>
/// <param name="HasChanged">Whether anything changed on the member.</param>
/// <param name="Version">The highest version in the member's ledger.</param>
internal sealed record LedgerAnswer(bool IsStale, bool HasChanged, long Version);

/// <summary>The version of an entry in a ledger.</summary>
internal sealed record LedgerMark(string Key, long Version, NodeId Writer);

/// <summary>A summary of a ledger: equal ones need no comparison.</summary>
internal sealed record LedgerSummary(GroupName Group, int Count, ulong Hash);

/// <summary>A request for the entries that are newer than those of the sender.</summary>
internal sealed record LedgerQuestion(GroupName Group, IReadOnlyList<LedgerMark> Known);

/// <summary>The answer to a <see cref="LedgerQuestion"/>.</summary>
/// <param name="Entries">Entries that the asking member lacks, as many as fit a message.</param>
/// <param name="HasMore">Whether it lacks more.</param>
/// <param name="Wanted">Keys of entries that the answering member lacks.</param>
/// <param name="Options">The group's options; null if they hold a function, which cannot be sent.</param>
internal sealed record LedgerDifference(
    IReadOnlyList<LedgerEntry> Entries, bool HasMore, IReadOnlyList<string> Wanted, GroupOptionsData? Options)
{
    /// <summary>Gets whether the answering member has just joined and may lack entries itself.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsCatchingUp { get; init; }
}
