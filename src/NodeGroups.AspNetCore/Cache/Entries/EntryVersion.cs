namespace NodeGroups.Caching;

/// <summary>The place of a change among those of its key.</summary>
/// <param name="Stamp">The date of the write, or more if its instance had seen a later one.</param>
/// <param name="Author">A number of the instance that wrote the value, which breaks ties.</param>
/// <param name="Expiry">The expiry. A renewal must not raise the stamp instead, or it would beat a removal.</param>
internal readonly record struct EntryVersion(long Stamp, ulong Author, EntryExpiry Expiry)
{
    /// <summary>Every instance decides alike, in whatever order it receives the changes.</summary>
    public bool Beats(in EntryVersion other) =>
        Stamp != other.Stamp ? Stamp > other.Stamp
        : Author != other.Author ? Author > other.Author
        : Expiry.At > other.Expiry.At;

    /// <summary>Returns a version of the same value that beats this one, and no other write.</summary>
    /// <remarks>A fixed expiry gets one more tick. If there is no later one, the author does, which is a random number.
    /// Instances of 0.1.1752 accept both.</remarks>
    public EntryVersion Renew(long date)
    {
        if (Expiry.At == long.MaxValue)
        {
            return this with { Author = Author + 1 };
        }

        return this with { Expiry = Expiry with { At = Math.Max(Expiry.At + 1, Expiry.Renew(date).At) } };
    }
}
