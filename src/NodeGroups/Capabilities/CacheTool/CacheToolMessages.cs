namespace NodeGroups.Caching;

/// <summary>A request for the sizes of a distributed cache.</summary>
/// <param name="Name">The cache's name.</param>
internal sealed record CacheQuery(string Name);

/// <summary>A request to remove entries on all instances.</summary>
/// <param name="Name">The cache's name.</param>
/// <param name="Prefix">The start of their keys; empty for all.</param>
internal sealed record CacheClearing(string Name, string Prefix);

/// <summary>The reply to a <see cref="CacheQuery"/> or a <see cref="CacheClearing"/>.</summary>
/// <param name="Instances">The members that have the cache or may have it, by name.</param>
/// <param name="Removed">The number of removed entries.</param>
internal sealed record CacheSurvey(CacheInstance[] Instances, long Removed = 0);

/// <summary>A member in a <see cref="CacheSurvey"/>.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Address">Its address.</param>
/// <param name="Size">Its copy before any removal; null if it has not told.</param>
/// <param name="Problem">Why it has not done what was requested, as the end of a sentence; null if it has.</param>
internal sealed record CacheInstance(string Name, string Address, CacheSize? Size, string? Problem);

/// <summary>The size of one instance's copy. Keys and values are secrets, so no message has any.</summary>
/// <param name="Entries">The entries with a value.</param>
/// <param name="Bytes">The memory of entries and marks.</param>
/// <param name="BytesLimit">Its limit.</param>
/// <param name="Evictions">The values that it has evicted since its start.</param>
/// <param name="TagBytes">The part of its memory that the records of removed tags take.</param>
/// <param name="IsFull">Whether it has evicted values in the last five minutes. Instances up to 0.1.2109 never say so.</param>
/// <param name="IsCopyIncomplete">Whether it has started with only a part of the entries in the last five minutes. Instances up to
/// 0.1.2338 never say so.</param>
internal sealed record CacheSize(
    int Entries, long Bytes, long BytesLimit, long Evictions, long TagBytes = 0, bool IsFull = false, bool IsCopyIncomplete = false);

/// <summary>A request that one instance removes some of its entries.</summary>
/// <param name="Prefix">The start of their keys; empty for all.</param>
/// <param name="After">The last <see cref="RemovedEntries.Next"/>; 0 at first.</param>
internal sealed record RemovalRequest(string Prefix, long After);

/// <summary>The result of a <see cref="RemovalRequest"/>.</summary>
/// <param name="Count">The number of removed entries that had not expired.</param>
/// <param name="Next">The position in the instance's log after which to continue; null at its end.</param>
internal sealed record RemovedEntries(int Count, long? Next);
