using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;

namespace NodeGroups.Caching;

/// <summary>The metrics and log events of the distributed cache. None has a key or a value. Thread-safe.</summary>
internal sealed partial class CacheDiagnostics(ILogger logger)
{
    private const string Prefix = "nodegroups.distributed_cache.";

    private long _waits;
    private long _evictions;
    private long _minuteOfLateAnswer;
    private TimeSpan _fullUntil;
    private volatile bool _isFull;
    private bool _isLeftBehind;
    private bool _hasLoggedUnreadable;
    private bool _hasLoggedIncompleteCopy;
    private bool _hasLoggedForgottenTags;

    public bool IsFull => _isFull;

    /// <summary>Gets whether other instances find this one slow, and do not wait for it.</summary>
    public bool IsLeftBehind => Volatile.Read(ref _isLeftBehind);

    public void Publish(Meter meter, string node, Func<CacheFigures> read)
    {
        KeyValuePair<string, object?> tag = new(NodeGroupsTelemetry.NodeTag, node);
        meter.CreateObservableGauge(
            $"{Prefix}entries", () => Tagged(read().Entries), "{entry}", "The entries with a value. Expired ones count for up to 30 seconds longer.");
        meter.CreateObservableGauge($"{Prefix}size", () => Tagged(read().Bytes), "By", "The memory that counts toward `BytesLimit`.");
        meter.CreateObservableCounter($"{Prefix}evictions", () => Tagged(read().Evictions), "{entry}", "The entries that a full cache has evicted.");
        meter.CreateObservableCounter(
            $"{Prefix}waits", () => Tagged(Volatile.Read(ref _waits)), "{call}", "The calls that had to wait until this instance had caught up.");

        Measurement<long> Tagged(long value) => new(value, tag);
    }

    public void OnWait() => Interlocked.Increment(ref _waits);

    /// <summary>Takes the number of all evictions, at each tick.</summary>
    public void OnEvictions(long total, TimeSpan now)
    {
        if (total > Interlocked.Exchange(ref _evictions, total))
        {
            _fullUntil = now + CacheLimits.Warning;
            if (!_isFull)
            {
                LogFull(logger);
            }
        }

        _isFull = now < _fullUntil;
    }

    /// <summary>Takes <see cref="IsLeftBehind"/>, at each tick.</summary>
    public void OnStanding(bool isLeftBehind)
    {
        if (Interlocked.Exchange(ref _isLeftBehind, isLeftBehind) == isLeftBehind)
        {
            return;
        }

        if (isLeftBehind)
        {
            LogLeftBehind(logger);
        }
        else
        {
            LogKeepsUp(logger);
        }
    }

    public void OnIncompleteCopy(int entries)
    {
        if (!Interlocked.Exchange(ref _hasLoggedIncompleteCopy, true))
        {
            LogIncompleteCopy(logger, entries);
        }
    }

    public void OnTagsForgotten()
    {
        if (!Interlocked.Exchange(ref _hasLoggedForgottenTags, true))
        {
            LogTagsForgotten(logger);
        }
    }

    public void OnNotHandedOver(int entries) => LogNotHandedOver(logger, entries);

    /// <summary>Takes a pull that has timed out or has had a trickle, although the peer's own pulls arrive.</summary>
    public void OnLateAnswer(NodeAddress peer, TimeSpan now)
    {
        long minute = 1 + (long)now.TotalMinutes;
        if (Interlocked.Exchange(ref _minuteOfLateAnswer, minute) != minute)
        {
            LogLateAnswer(logger, peer);
        }
    }

    public void OnLimitTooHigh(long limit, long heap) => LogLimitTooHigh(logger, limit >> 20, heap >> 20);

    public void OnClear(NodeAddress asker, bool isAll) => LogClear(logger, isAll ? "all entries" : "the entries with a prefix", asker);

    public void OnPlainText() => LogPlainText(logger);

    public void OnUnreadable(NodeAddress peer)
    {
        if (!Interlocked.Exchange(ref _hasLoggedUnreadable, true))
        {
            LogUnreadable(logger, peer);
        }
    }

    /// <remarks>Or shorten expiry times. See <see href="../docs/distributed-cache.md#set-the-size">a full cache</see>.</remarks>
    [LoggerMessage(1960, LogLevel.Warning,
        "The distributed cache is full, and evicts the entries that were used longest ago, idle sessions included. Raise its "
        + "BytesLimit on all instances.")]
    private static partial void LogFull(ILogger logger);

    /// <remarks>That is expected if you stop all instances. Otherwise let a new instance get ready before the last old one
    /// stops. See <see href="../docs/distributed-cache.md#keep-the-entries-through-a-restart">keep the entries through a restart</see>.</remarks>
    [LoggerMessage(1961, LogLevel.Warning,
        "The distributed cache stops, but no instance that stays has confirmed its {Entries} entries. They may be lost. "
        + "The option KeepOnDiskFor keeps them through a restart of all instances.")]
    private static partial void LogNotHandedOver(ILogger logger, int entries);

    [LoggerMessage(1962, LogLevel.Warning,
        "Whoever reaches this node's port can read and forge the entries of the distributed cache, sessions included. "
        + "Require a cluster key.")]
    private static partial void LogPlainText(ILogger logger);

    /// <remarks>Compare the versions of both, and report it.</remarks>
    [LoggerMessage(1963, LogLevel.Warning,
        "The distributed cache cannot read an answer of {Peer}, and keeps asking. Further cases are not logged.")]
    private static partial void LogUnreadable(ILogger logger, NodeAddress peer);

    [LoggerMessage(1964, LogLevel.Information,
        "Other instances find this one slow, so their writes to the distributed cache do not wait for it. Each of its calls "
        + "asks them first.")]
    private static partial void LogLeftBehind(ILogger logger);

    [LoggerMessage(1965, LogLevel.Information, "The distributed cache keeps up with the other instances again.")]
    private static partial void LogKeepsUp(ILogger logger);

    /// <remarks>Or give the processes more memory.</remarks>
    [LoggerMessage(1966, LogLevel.Warning,
        "The distributed cache may take {Limit} MiB, but the heap of this process only {Heap} MiB. All instances fill up "
        + "together, and may then run out of memory. Keep its BytesLimit below half of the heap.")]
    private static partial void LogLimitTooHigh(ILogger logger, long limit, long heap);

    /// <remarks>They count as late after 2 seconds, or after up to 30 while this instance is overloaded itself.</remarks>
    [LoggerMessage(1967, LogLevel.Warning,
        "The instance at {Peer} is running, but its answers to the distributed cache do not arrive in time. If the network "
        + "is the cause, each of the two serves its own copy, as in a partition. Check their load and the link between them.")]
    private static partial void LogLateAnswer(ILogger logger, NodeAddress peer);

    [LoggerMessage(1968, LogLevel.Information, "The distributed cache removes {Entries}, at a request that came through the node at {Asker}.")]
    private static partial void LogClear(ILogger logger, string entries, NodeAddress asker);

    /// <remarks>Let a new instance get ready before the last old one stops, or raise <c>ShutdownTimeout</c>.</remarks>
    [LoggerMessage(1969, LogLevel.Warning,
        "The copy of the distributed cache is incomplete, because its source has ended or become too slow. This instance has "
        + "{Entries} entries, and lacks those that were idle longest.")]
    private static partial void LogIncompleteCopy(ILogger logger, int entries);

    [LoggerMessage(1970, LogLevel.Information,
        "The distributed cache forgets its oldest records of removed tags, and drops the cached values that they may have "
        + "invalidated. To keep more, raise its BytesLimit. Further cases are not logged.")]
    private static partial void LogTagsForgotten(ILogger logger);
}
