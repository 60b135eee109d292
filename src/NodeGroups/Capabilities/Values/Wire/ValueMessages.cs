namespace NodeGroups.Values;

/// <summary>Why a member compares its entries with another's. The numbers are on the wire.</summary>
internal enum ComparisonPurpose
{
    /// <summary>Both are complete, and gossip may have missed one.</summary>
    Repair = 0,

    /// <summary>The caller has joined, and needs a complete member.</summary>
    FirstCopy = 1,

    /// <summary>No member is complete, and the caller collects the entries of all.</summary>
    Founding = 2,

    /// <summary>The caller leaves, and gives its entries to any member that stays.</summary>
    HandOver = 3,
}

/// <summary>Whether a member takes part in a comparison. The numbers are on the wire.</summary>
internal enum ComparisonAnswer
{
    Compared = 0,

    /// <summary>The caller needs a complete member, and this one is not.</summary>
    Incomplete = 1,

    /// <summary>The member serves enough joining nodes already, or takes no hand-over because it leaves.</summary>
    Busy = 2,
}

/// <summary>Entries for another member.</summary>
/// <param name="Group">The group.</param>
/// <param name="Entries">The entries.</param>
/// <param name="IsForAll">Whether they are the tags of a new node, which the member is to gossip.</param>
/// <param name="Lineage">The sender's lineage, after the member has got all its entries; otherwise null.</param>
internal sealed record MergeRequest(
    GroupName Group, IReadOnlyList<ValueEntry> Entries, bool IsForAll = false, ValueLineage? Lineage = null);

/// <param name="IsKept">Whether the member has all the entries or newer ones, and stays.</param>
/// <param name="IsStored">Whether they are in its data folder, too.</param>
/// <param name="HasChanged">Whether any was new to it.</param>
internal sealed record MergeReply(bool IsKept, bool IsStored, bool HasChanged);

/// <summary>Requests the next page of a comparison.</summary>
/// <param name="Group">The group.</param>
/// <param name="Purpose">Why the caller compares.</param>
/// <param name="Forgotten">The greatest stamp of a dropped mark that the caller knows of.</param>
/// <param name="Sums">The caller's <see cref="ValueTable.Sums"/>; none if it has no entry.</param>
/// <param name="After">The last key of the page before; null for the first page.</param>
/// <param name="LineageHash">The hash of the caller's lineage.</param>
/// <param name="Witness">In a founding, the lineage that goes with <paramref name="Forgotten"/>, if any.</param>
internal sealed record CompareRequest(
    GroupName Group,
    ComparisonPurpose Purpose,
    ulong Forgotten,
    ulong[] Sums,
    EntryKey? After,
    ulong LineageHash = 0,
    ValueLineage? Witness = null);

/// <summary>A page of a comparison.</summary>
/// <param name="Answer">Whether the member takes part.</param>
/// <param name="NewestStored">See <c>ValueCopy.NewestStored</c>.</param>
/// <param name="Forgotten">The greatest stamp of a dropped mark that the member knows of.</param>
/// <param name="Buckets">A bit for each bucket whose sums differ.</param>
/// <param name="Summaries">The member's entries in these buckets, in the order of their keys.</param>
/// <param name="HasMore">Whether another page follows.</param>
/// <param name="Lineage">The member's lineage; null if the caller has the same, and from 0.1.1443.</param>
internal sealed record CompareReply(
    ComparisonAnswer Answer,
    ulong NewestStored,
    ulong Forgotten,
    ulong Buckets,
    IReadOnlyList<EntrySummary> Summaries,
    bool HasMore,
    ValueLineage? Lineage = null);

/// <summary>An entry without its value.</summary>
internal sealed record EntrySummary(EntryKey Key, ulong Stamp, NodeId Writer, ulong Hash)
{
    public static EntrySummary Of(ValueEntry entry) => new(entry.Key, entry.Stamp, entry.Writer, entry.Hash);

    /// <summary>Returns whether the entry may beat another of its key. At a tie, only the values can tell.</summary>
    public bool MayBeat(EntrySummary other) =>
        Hash != other.Hash && (Stamp != other.Stamp ? Stamp > other.Stamp : Writer >= other.Writer);
}

/// <summary>Requests the entries of some keys.</summary>
internal sealed record GetRequest(GroupName Group, IReadOnlyList<EntryKey> Keys);

/// <param name="Entries">The entries that the member has of the first keys.</param>
/// <param name="Answered">The number of these keys. The caller requests the others again.</param>
internal sealed record GetReply(IReadOnlyList<ValueEntry> Entries, int Answered);
