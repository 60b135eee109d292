namespace NodeGroups.Values;

/// <summary>Keeps the entries of a node's groups beyond its process. Thread-safe; no method blocks or throws.</summary>
internal interface IValueStore : IAsyncDisposable
{
    /// <summary>Gets why the store cannot write; null while it can.</summary>
    string? Problem { get; }

    /// <summary>Gets the number of appended entries that are not stored yet.</summary>
    int Unstored { get; }

    /// <summary>Returns what the store has of a group, with all that was appended so far.</summary>
    StoredValues Read(GroupName group);

    /// <summary>Stores entries, none of them tags.</summary>
    /// <param name="group">The group.</param>
    /// <param name="entries">The entries; none to wait for earlier ones.</param>
    /// <param name="forgotten">The group's <see cref="ValueTable.Forgotten"/>.</param>
    /// <param name="lineage">The group's lineage; null to keep the stored one.</param>
    /// <returns>Whether these entries and all earlier ones are stored.</returns>
    Task<bool> AppendAsync(
        GroupName group, IReadOnlyList<ValueEntry> entries, ulong forgotten, ValueLineage? lineage = null);

    /// <summary>Sets a group's entries aside, because they are outdated. They are gone from <see cref="Read"/> at once,
    /// and from the store before anything that is appended later counts as stored.</summary>
    /// <param name="group">The group.</param>
    /// <param name="upTo">The greatest outdated stamp. Entries above it stay.</param>
    void Discard(GroupName group, ulong upTo = ulong.MaxValue);
}

/// <summary>What a store has of a group.</summary>
/// <param name="Entries">Values and marks, one for each key, in the order of their keys.</param>
/// <param name="Newest">The greatest stamp among them.</param>
/// <param name="Forgotten">See <see cref="ValueTable.Forgotten"/>.</param>
/// <param name="Lineage">The writes that they include; null if only 0.1.1443 has stored them.</param>
internal sealed record StoredValues(
    IReadOnlyList<ValueEntry> Entries, ulong Newest, ulong Forgotten, ValueLineage? Lineage = null)
{
    /// <summary>Returns whether these entries never included the last mark that members have dropped.</summary>
    public bool HasMissed(ulong forgotten) =>
        forgotten > Forgotten && !Entries.Any(entry => entry.IsMark && entry.Stamp == forgotten);

    /// <summary>Returns the stamp up to which the entries are outdated: the members have had them, and may have removed
    /// them without a trace.</summary>
    /// <param name="forgotten">The greatest stamp of a mark that the members have dropped.</param>
    /// <param name="members">Their lineage; null for 0.1.1443, where only the stamps can tell.</param>
    public ulong FindOutdated(ulong forgotten, ValueLineage? members) =>
        !HasMissed(forgotten) ? 0
        : Lineage is not null && members is not null ? Math.Min(forgotten, members.FindCovered(Lineage))
        : Newest < forgotten ? forgotten
        : 0;
}
