namespace NodeGroups.Caching;

/// <summary>The sizes and times of the distributed cache. All instances must agree on them.</summary>
internal static class CacheLimits
{
    public const int KeyLength = 4096;
    public const int ValueBytes = 4 << 20;
    public const int PageBytes = 256 << 10;

    /// <summary>The most writers in a message. Entries of one that is left out may be sent needlessly.</summary>
    public const int Writers = 512;

    /// <summary>The most writers whose evictions an answer lists. With more, it only names an age.</summary>
    public const int EvictedWriters = 128;

    /// <summary>The most entries that a sweep or a search visits while readers wait.</summary>
    public const int Slice = 4096;

    /// <summary>The most instances that an answer names.</summary>
    public const int Peers = 64;

    /// <summary>The smallest frame. Half of it takes the lists of an answer, and the other half a page.</summary>
    public const int FrameBytes = 80 << 10;

    /// <summary>The longest time for which a pull waits for a write, unless the cache is idle.</summary>
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    /// <summary>The time since its last answer for which an idle instance holds a pull, up to the next tick. A lease
    /// outlasts that and a <see cref="Pause"/>.</summary>
    public static readonly TimeSpan IdleHold = 2.5 * Tick;

    /// <summary>The time for which an answer can oblige its sender's writes to wait for the asker.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(2);

    /// <summary>The gap between two ticks that counts as a pause. A lease outlasts every shorter one.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>The time without an answer after which an instance serves without another one.</summary>
    public static readonly TimeSpan Silence = TimeSpan.FromSeconds(3);

    /// <summary>The same at the start, when no user waits, and giving up may mean an empty cache.</summary>
    public static readonly TimeSpan SilenceAtStart = TimeSpan.FromSeconds(10);

    /// <summary>The time for which an instance that meets only starting ones waits for a running one.</summary>
    public static readonly TimeSpan Gathering = TimeSpan.FromSeconds(2);

    /// <summary>The time for which an instance that finds nobody after a long pause keeps looking.</summary>
    public static readonly TimeSpan Search = TimeSpan.FromSeconds(10);

    public static readonly TimeSpan CallerWait = TimeSpan.FromSeconds(5);
    public static readonly TimeSpan BacklogWait = TimeSpan.FromSeconds(30);

    /// <summary>The time for which an instance that stops waits for silent ones.</summary>
    public static readonly TimeSpan HandOver = TimeSpan.FromSeconds(4);

    /// <summary>The time for which an instance that starts waits until another has loaded, handed over or saved its entries.</summary>
    public static readonly TimeSpan Turn = TimeSpan.FromSeconds(30);

    /// <summary>A stamp that is further ahead comes from a wrong clock, and must not affect other keys.</summary>
    public static readonly TimeSpan ClockSkew = TimeSpan.FromMinutes(1);

    /// <summary>The time for which the health check shows an eviction, or a copy that has ended early.</summary>
    public static readonly TimeSpan Warning = TimeSpan.FromMinutes(5);

    /// <summary>The time between two searches for writers that can be forgotten.</summary>
    public static readonly TimeSpan Tidying = TimeSpan.FromSeconds(30);

    /// <summary>The time for which a change is remembered for an absent instance, so that it can beat older entries.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromHours(1);
}
