namespace NodeGroups.Caching;

/// <summary>The sizes and times of the distributed cache. All instances must agree on them.</summary>
internal static class CacheLimits
{
    public const int KeyLength = 4096;
    public const int ValueBytes = 4 << 20;
    public const int PageBytes = 256 << 10;

    /// <summary>The most writers in a message. Entries of one that is left out may be sent needlessly.</summary>
    public const int Writers = 512;

    /// <summary>The most instances that an answer names.</summary>
    public const int Peers = 64;

    /// <summary>The smallest frame. Half of it takes the lists of an answer, and the other half a page.</summary>
    public const int FrameBytes = 80 << 10;

    /// <summary>The longest time for which a pull waits for a write.</summary>
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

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
    public static readonly TimeSpan HandOver = TimeSpan.FromSeconds(4);

    /// <summary>The time for which a change is remembered at least, so that it can beat older entries.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromHours(1);
}
