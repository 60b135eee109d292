namespace NodeGroups.Caching;

/// <summary>The place of a change among those of its key.</summary>
/// <param name="Stamp">The date of the write, or more if the key had a later one.</param>
/// <param name="Author">A number of the instance that wrote the value, which breaks ties.</param>
/// <param name="Expiry">The expiry. A renewal changes only this, or it would beat a removal.</param>
internal readonly record struct EntryVersion(long Stamp, ulong Author, EntryExpiry Expiry)
{
    /// <summary>Every instance decides alike, in whatever order it receives the changes.</summary>
    public bool Beats(in EntryVersion other) =>
        Stamp != other.Stamp ? Stamp > other.Stamp
        : Author != other.Author ? Author > other.Author
        : Expiry.At > other.Expiry.At;
}
