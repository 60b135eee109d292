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
    /// <returns>Whether these entries and all earlier ones are stored.</returns>
    Task<bool> AppendAsync(GroupName group, IReadOnlyList<ValueEntry> entries, ulong forgotten);

    /// <summary>Sets a group's entries aside, because they are outdated. They are gone from <see cref="Read"/> at once,
    /// and from the store before anything that is appended later counts as stored.</summary>
    void Discard(GroupName group);
}

/// <summary>What a store has of a group.</summary>
/// <param name="Entries">Values and marks, one for each key, in the order of their keys.</param>
/// <param name="Newest">The greatest stamp among them.</param>
/// <param name="Forgotten">See <see cref="ValueTable.Forgotten"/>.</param>
internal sealed record StoredValues(IReadOnlyList<ValueEntry> Entries, ulong Newest, ulong Forgotten);
