using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace NodeGroups.Caching;

/// <summary>The metrics and log events about the invalidations of one HybridCache or FusionCache. Each warning is
/// logged once, and the metrics keep counting.</summary>
internal sealed partial class LocalCacheDiagnostics
{
    private const string CacheTag = "nodegroups.cache";

    private static readonly Meter s_meter = new(NodeGroupsTelemetry.SourceName);

    private readonly Func<string?> _nodeName;
    private readonly Counter<long> _published;
    private readonly Counter<long> _received;
    private readonly Counter<long> _dropped;
    private readonly Counter<long> _cleared;
    private readonly Counter<long> _failed;
    private bool _hasLoggedDamage;
    private bool _hasLoggedFailure;
    private bool _hasLoggedUnsent;
    private bool _hasLoggedStop;
    private bool _hasLoggedKeptFill;
    private bool _hasLoggedFormat;

    public LocalCacheDiagnostics(string name, Func<string?> nodeName, ILoggerFactory? loggers, IMeterFactory? meters)
    {
        Name = string.Concat(name.Select(static character => char.IsControl(character) ? '?' : character));
        Logger = new SafeLogger(loggers?.CreateLogger("NodeGroups.Caching") ?? NullLogger.Instance);
        _nodeName = nodeName;
        Meter meter = meters?.Create(NodeGroupsTelemetry.SourceName) ?? s_meter;
        _published = meter.CreateCounter<long>(
            "nodegroups.cache.published", "{notice}", "The invalidations that this instance has published.");
        _received = meter.CreateCounter<long>(
            "nodegroups.cache.received", "{notice}", "The invalidations from other nodes that the cache has applied.");
        _dropped = meter.CreateCounter<long>(
            "nodegroups.cache.dropped",
            "{notice}",
            "The invalidations that were dropped, by reason. A received invalidation was `damaged`, or the cache was "
            + "too `slow`. An outgoing invalidation was not published because of a queue `overflow`, or because the "
            + "node had `refused` it or had `stopped`.");
        _cleared = meter.CreateCounter<long>(
            "nodegroups.cache.cleared", "{clear}", "How often a cache was cleared because it may have missed an invalidation.");
        _failed = meter.CreateCounter<long>(
            "nodegroups.cache.failed",
            "{exception}",
            "The exceptions that the cache threw while it applied an invalidation, or removed a stale value from its "
            + "L2 cache.");
    }

    /// <summary>Gets the cache's name, without characters that could forge a log entry.</summary>
    public string Name { get; }

    public ILogger Logger { get; }

    public void OnPublished(int invalidations) => Count(_published, invalidations, CacheTag, Name);

    public void OnReceived() => Count(_received, 1, CacheTag, Name);

    public void OnDropped(int invalidations, string reason) =>
        Count(_dropped, invalidations, NodeGroupsTelemetry.ReasonTag, reason);

    public void OnCleared(string reason)
    {
        LogCleared(Logger, Name, reason);
        Count(_cleared, 1, NodeGroupsTelemetry.ReasonTag, reason);
    }

    public void OnDamaged()
    {
        if (IsFirst(ref _hasLoggedDamage))
        {
            LogDamaged(Logger, Name);
        }

        OnDropped(1, DropReasons.Damaged);
    }

    public void OnCacheFailed(Exception exception)
    {
        if (IsFirst(ref _hasLoggedFailure))
        {
            LogCacheFailed(Logger, Name, exception);
        }

        Count(_failed, 1, CacheTag, Name);
    }

    public void OnUndoFailed(Exception exception)
    {
        if (IsFirst(ref _hasLoggedKeptFill))
        {
            LogTakingBackFailed(Logger, Name, exception);
        }

        Count(_failed, 1, CacheTag, Name);
    }

    public void OnUnsent(int invalidations, string reason, Exception? exception)
    {
        if (IsFirst(ref _hasLoggedUnsent))
        {
            LogUnsent(Logger, Name, reason, exception);
        }

        OnDropped(invalidations, reason);
    }

    public void OnStopped(int invalidations)
    {
        if (invalidations > 0 && IsFirst(ref _hasLoggedStop))
        {
            LogStopped(Logger, Name);
        }

        OnDropped(invalidations, DropReasons.Stopped);
    }

    public void OnUnknownFormat(int version)
    {
        if (IsFirst(ref _hasLoggedFormat))
        {
            LogUnknownFormat(Logger, Name, version);
        }
    }

    public void OnLoopFailed(string what, Exception exception) => LogLoopFailed(Logger, Name, what, exception);

    private static bool IsFirst(ref bool hasLogged) => !Interlocked.Exchange(ref hasLogged, true);

    [LoggerMessage(1900, LogLevel.Information,
        "The cache {Cache} is clearing its memory, because it may have missed an invalidation ({Reason}).")]
    private static partial void LogCleared(ILogger logger, string cache, string reason);

    /// <remarks>Check that only the cache packages publish on the topics for invalidations, and compare the package
    /// versions of the instances.</remarks>
    [LoggerMessage(1901, LogLevel.Warning,
        "The cache {Cache} dropped an invalidation that is damaged or has an unknown format. This is logged once, and "
        + "counted in the metric nodegroups.cache.dropped.")]
    private static partial void LogDamaged(ILogger logger, string cache);

    /// <remarks>The logged exception shows the cause.</remarks>
    [LoggerMessage(1902, LogLevel.Warning,
        "The cache {Cache} threw an exception during an invalidation, and will be cleared. This is logged once, and "
        + "counted in the metric nodegroups.cache.failed.")]
    private static partial void LogCacheFailed(ILogger logger, string cache, Exception exception);

    /// <remarks>To remove many entries, use the asynchronous methods or a tag, and wait until the node has
    /// started.</remarks>
    [LoggerMessage(1903, LogLevel.Warning,
        "The cache {Cache} could not publish invalidations ({Reason}), so all instances will clear the cache instead. "
        + "This is logged once, and counted in the metric nodegroups.cache.dropped.")]
    private static partial void LogUnsent(ILogger logger, string cache, string reason, Exception? exception);

    /// <remarks>Make all changes to the cache before the host has stopped. For a short-lived program, see log event
    /// 1063.</remarks>
    [LoggerMessage(1904, LogLevel.Warning,
        "The cache {Cache} was changed while its node was not running, so no invalidation was sent. Other instances "
        + "will keep their stale entries.")]
    private static partial void LogStopped(ILogger logger, string cache);

    /// <remarks>If the process ran out of memory, give it more memory. Otherwise, report the exception.</remarks>
    [LoggerMessage(1905, LogLevel.Error,
        "The cache {Cache} failed while {What}. It will continue after a pause, and entries that may be stale will be "
        + "cleared.")]
    private static partial void LogLoopFailed(ILogger logger, string cache, string what, Exception exception);

    /// <remarks>The logged exception shows the cause. To discard the stale value sooner, remove the entry.</remarks>
    [LoggerMessage(1906, LogLevel.Warning,
        "The cache {Cache} could not remove a stale value from its L2 cache. The value will stay there until it "
        + "expires. This is logged once, and counted in the metric nodegroups.cache.failed.")]
    private static partial void LogTakingBackFailed(ILogger logger, string cache, Exception exception);

    [LoggerMessage(1907, LogLevel.Warning,
        "The L2 cache of {Cache} contains an entry in a HybridCache format that NodeGroups does not know (version "
        + "{Version}). This instance may keep serving such entries after their tag was removed. Update "
        + "NodeGroups.HybridCache.")]
    private static partial void LogUnknownFormat(ILogger logger, string cache, int version);

    private void Count(Counter<long> counter, int amount, string tag, string value)
    {
        if (!counter.Enabled || amount <= 0)
        {
            return;
        }

        try
        {
            counter.Add(amount, new(NodeGroupsTelemetry.NodeTag, _nodeName()), new(tag, value));
        }
        catch (Exception)
        {
            // An exception from the application's metrics listener must not lose an invalidation.
        }
    }
}
