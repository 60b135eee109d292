namespace NodeGroups.Caching;

/// <summary>A tool's request for the size of a distributed cache on each instance.</summary>
internal sealed record CacheQuery(string Name);

/// <summary>A tool's request to remove entries from a distributed cache on all instances.</summary>
/// <param name="Name">The cache's name.</param>
/// <param name="Prefix">The start of their keys; empty for all.</param>
internal sealed record CacheClearing(string Name, string Prefix);

/// <summary>The state of a distributed cache on each instance, in reply to a tool's request to show or clear the
/// cache.</summary>
/// <param name="Instances">The members that have the cache or may have it, by name.</param>
/// <param name="Removed">The number of removed entries.</param>
internal sealed record CacheSurvey(CacheInstance[] Instances, long Removed = 0);

/// <summary>One member's result when a tool shows or clears a distributed cache.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Address">Its address.</param>
/// <param name="Size">The size of its copy before any removal; null if it did not report it.</param>
/// <param name="Problem">Why the request failed, as the end of a sentence; null on success.</param>
internal sealed record CacheInstance(string Name, string Address, CacheSize? Size, string? Problem);

/// <summary>The size of one instance's copy of a distributed cache. Keys and values are confidential, so they are never
/// reported.</summary>
/// <param name="Entries">The entries with a value.</param>
/// <param name="Bytes">The memory of entries and tombstones.</param>
/// <param name="BytesLimit">The memory limit.</param>
/// <param name="Evictions">The number of values evicted since startup.</param>
/// <param name="TagBytes">The part of its memory that the records of removed tags take.</param>
/// <param name="IsFull">Whether it has evicted values in the last five minutes. Instances up to 0.1.2109 never say so.</param>
/// <param name="IsCopyIncomplete">Whether it has started with only a part of the entries in the last five minutes. Instances up to
/// 0.1.2338 never say so.</param>
internal sealed record CacheSize(
    int Entries, long Bytes, long BytesLimit, long Evictions, long TagBytes = 0, bool IsFull = false, bool IsCopyIncomplete = false);

/// <summary>A request that one instance remove the next batch of entries, while a tool clears a distributed
/// cache.</summary>
/// <param name="Prefix">The start of their keys; empty for all.</param>
/// <param name="After">The last <see cref="RemovedEntries.Next"/>; 0 at first.</param>
internal sealed record RemovalRequest(string Prefix, long After);

/// <summary>The result of one batch of removals while a tool clears a distributed cache.</summary>
/// <param name="Count">The number of removed entries that had not expired.</param>
/// <param name="Next">The position in the instance's log of cache changes after which to continue; null at its
/// end.</param>
internal sealed record RemovedEntries(int Count, long? Next);
