namespace NodeGroups.Caching;

/// <summary>
/// The latest change of one key in the distributed cache: a write, a removal, or a renewal by a read, which postpones
/// expiry or eviction.
/// </summary>
internal sealed class CacheEntry
{
    /// <summary>The memory of this object, of the headers of key and value, and of its slots in the tables.</summary>
    private const int OverheadBytes = 200;

    public required string Key
    {
        get;
        init
        {
            field = value;
            IsPinned = TagFormats.IsRecord(value);
        }
    }

    /// <summary>Gets or sets the value, whose bytes never change; null for the tombstone of a removed or expired
    /// entry.</summary>
    public required byte[]? Value { get; set; }

    public required EntryVersion Version { get; init; }

    /// <summary>Gets the instance that made the change.</summary>
    public required NodeId Writer { get; init; }

    /// <summary>Gets the change's number among those of its writer.</summary>
    public required long Number { get; init; }

    /// <summary>Gets when the change was made, as an uptime of this instance.</summary>
    public required TimeSpan ChangedAt { get; init; }

    /// <summary>Gets or sets the entry's position in this instance's log.</summary>
    public long Position { get; set; }

    /// <summary>Gets or sets the number of this instance's latest change of the key, which this entry is or has
    /// replaced; 0 for none.</summary>
    public long OwnNumber { get; set; }

    /// <summary>Gets or sets the <see cref="EntryLog.Turnover"/> at the time of the change.</summary>
    public long Turnover { get; set; }

    /// <summary>Gets or sets whether an absent instance may have a value of this key that outlives this change, and so
    /// needs the tombstone.</summary>
    public bool MayHideValue { get; set; }

    public int Bytes => OverheadBytes + (Key.Length * sizeof(char)) + (Value?.Length ?? 0);

    /// <summary>Gets whether this is a record of a tag that HybridCache or FusionCache removed. Evicting it would make
    /// the invalidated values valid again.</summary>
    public bool IsPinned { get; private init; }

    /// <summary>Gets or sets whether a watermark can replace this pinned entry. See <see cref="TagRecords"/>.</summary>
    public bool CanBeForgotten { get; set; }
}
