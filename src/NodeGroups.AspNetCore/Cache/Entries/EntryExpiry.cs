using Microsoft.Extensions.Caching.Distributed;

namespace NodeGroups.Caching;

/// <summary>When a cache entry expires, in UTC ticks. The default value is always expired, and is used for
/// removals.</summary>
/// <param name="At">The expiry, unless the entry is renewed.</param>
/// <param name="Latest">The expiry that no renewal can postpone.</param>
/// <param name="Sliding">The sliding expiration; 0 for none.</param>
internal readonly record struct EntryExpiry(long At, long Latest, long Sliding)
{
    /// <exception cref="ArgumentOutOfRangeException">The absolute expiry has passed.</exception>
    public static EntryExpiry Of(DistributedCacheEntryOptions options, long date)
    {
        long latest = options.AbsoluteExpiration?.UtcTicks ?? long.MaxValue;
        if (latest <= date)
        {
            throw new ArgumentOutOfRangeException(
                nameof(options), options.AbsoluteExpiration, "The absolute expiration must be in the future.");
        }

        if (options.AbsoluteExpirationRelativeToNow is { } relative)
        {
            latest = Math.Min(latest, Add(date, relative.Ticks));
        }

        EntryExpiry expiry = new(latest, latest, options.SlidingExpiration?.Ticks ?? 0);
        return expiry.Sliding > 0 ? expiry.Renew(date) : expiry;
    }

    public bool NeedsRenewal(long date) => At < Latest && At - date < Sliding;

    /// <summary>Extends the expiry by the sliding time plus an eighth, so that few reads have to replicate a
    /// renewal.</summary>
    public EntryExpiry Renew(long date) => this with { At = Math.Min(Latest, Add(Add(date, Sliding), Sliding / 8)) };

    /// <summary>Returns for how long a change is valid at most, given the stamp of its write.</summary>
    public TimeSpan GetLifetime(long stamp) => new(Sliding > 0 ? Math.Min(At - stamp, Add(Sliding, Sliding / 8)) : At - stamp);

    private static long Add(long date, long ticks) => ticks > long.MaxValue - date ? long.MaxValue : date + ticks;
}
