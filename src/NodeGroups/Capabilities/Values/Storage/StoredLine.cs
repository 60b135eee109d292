using NodeGroups.Values;

namespace NodeGroups.Storage;

/// <summary>What a line of a data folder says. docs/internals/wire-format.md describes the format.</summary>
internal abstract record StoredLine;

/// <summary>A value or a mark.</summary>
internal sealed record EntryLine(GroupName Group, ValueEntry Entry) : StoredLine;

/// <summary>A group's <see cref="ValueTable.Forgotten"/>.</summary>
/// <param name="Group">The group.</param>
/// <param name="Stamp">The stamp.</param>
/// <param name="Later">The whole line if it has unknown fields; otherwise null.</param>
internal sealed record ForgottenLine(GroupName Group, ulong Stamp, LaterLine? Later = null) : StoredLine;

/// <summary>A group's lineage. The line with the greatest revision counts.</summary>
internal sealed record LineageLine(GroupName Group, ulong Revision, ValueLineage Lineage) : StoredLine;

/// <summary>The first line of a file.</summary>
/// <param name="Cluster">The cluster's id; null if this version cannot read the file's format.</param>
/// <param name="Json">The line's JSON, with the fields that this version does not know.</param>
internal sealed record HeaderLine(string? Cluster, string Json) : StoredLine
{
    public const string Format = "nodegroups-values";
    public const int Version = 1;

    /// <param name="cluster">The cluster's id, which as a name needs no escapes.</param>
    public static HeaderLine Of(string cluster) =>
        new(cluster, $$"""{"format":"{{Format}}","version":{{Version}},"cluster":"{{cluster}}"}""");
}

/// <summary>A line of a kind that a later version has added. It is kept as it is.</summary>
internal sealed record LaterLine(string Json) : StoredLine;
