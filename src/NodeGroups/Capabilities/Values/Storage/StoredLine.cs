using NodeGroups.Values;

namespace NodeGroups.Storage;

/// <summary>A parsed line of a data folder. docs/internals/wire-format.md describes the format.</summary>
internal abstract record StoredLine;

/// <summary>A line of a data folder that holds a shared value or a tombstone.</summary>
internal sealed record EntryLine(GroupName Group, ValueEntry Entry) : StoredLine;

/// <summary>A line of a data folder that holds the newest timestamp among a group's pruned tombstones (discarded
/// records of removed values).</summary>
/// <param name="Group">The group.</param>
/// <param name="Stamp">The timestamp.</param>
/// <param name="Later">The whole line if a later version has added fields, so that they are preserved; otherwise
/// null.</param>
internal sealed record ForgottenLine(GroupName Group, ulong Stamp, UnknownLine? Later = null) : StoredLine;

/// <summary>A line of a data folder that holds a group's <see cref="ValueLineage"/>, the record of which writes the
/// stored values reflect. Of a group's lines, the line with the greatest revision counts.</summary>
internal sealed record LineageLine(GroupName Group, ulong Revision, ValueLineage Lineage) : StoredLine;

/// <summary>The first line of each file in a data folder, which identifies the format and the cluster.</summary>
/// <param name="Cluster">The cluster's id; null if this version cannot read the file's format.</param>
/// <param name="Json">The line's JSON, with the fields that this version does not know.</param>
internal sealed record HeaderLine(string? Cluster, string Json) : StoredLine
{
    public const string Format = "nodegroups-values";
    public const int Version = 1;

    /// <param name="cluster">The cluster's ID, which is a valid name and so needs no escaping.</param>
    public static HeaderLine Of(string cluster) =>
        new(cluster, $$"""{"format":"{{Format}}","version":{{Version}},"cluster":"{{cluster}}"}""");
}

/// <summary>A line of a data folder that only a later version understands. It is preserved unchanged.</summary>
internal sealed record UnknownLine(string Json) : StoredLine;
