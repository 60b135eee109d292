using Microsoft.Extensions.Logging;

namespace NodeGroups.Caching;

/// <summary>The log events about saving and loading the distributed cache. None contains a cache key or value.
/// Thread-safe.</summary>
/// <param name="logger">The cache's logger.</param>
/// <param name="isDefault">Whether <c>KeepOnDiskFor</c> is unset. Startup then logs no warning about saving or loading,
/// because a folder without locks or a long downtime is no fault.</param>
internal sealed partial class RestartDiagnostics(ILogger logger, bool isDefault)
{
    /// <summary>Logs at startup why this instance will not save.</summary>
    public void OnObstacle(string reason)
    {
        if (isDefault)
        {
            OnNotSavedByDefault(reason);
        }
        else
        {
            OnNotSaved(reason);
        }
    }

    public void OnNotLoaded(string reason, Exception? exception = null)
    {
        if (isDefault)
        {
            OnNotLoadedByDefault(reason, exception);
        }
        else
        {
            OnNotLoadedWithOption(reason, exception);
        }
    }

    /// <summary>Logs why the entries were neither handed over nor saved, if that is so.</summary>
    /// <param name="outcome">What has become of them.</param>
    /// <param name="files">The files in the seeds folder.</param>
    /// <param name="obstacle">Why the instance has started without the lock; null if it had the lock.</param>
    public void OnShutdown(SaveOutcome outcome, SavedFiles files, string? obstacle)
    {
        string? reason = outcome switch
        {
            SaveOutcome.PeerIsSilent =>
                "Another instance has crashed or is not responding, and may have changed the entries.",
            SaveOutcome.FolderWasEmptied => $"{files.Folder} was emptied while this instance was running.",
            SaveOutcome.StartedWithoutLock => obstacle,
            SaveOutcome.PeerLacksOption =>
                "An instance that does not save is still running, and may change the entries.",
            SaveOutcome.Vetoed => files.VetoReason,
            _ => null,
        };
        if (reason is not null)
        {
            OnNotSaved(reason);
        }
    }

    [LoggerMessage(1971, LogLevel.Information,
        "The distributed cache saved {Entries} entries to {File} for the next startup.")]
    public partial void OnSaved(int entries, string file);

    [LoggerMessage(1972, LogLevel.Information, "The distributed cache loaded {Entries} entries from {File}.")]
    public partial void OnLoaded(int entries, string file);

    /// <remarks>The entries are lost unless another instance keeps running or saves them. See
    /// <see href="../docs/distributed-cache.md#keep-the-entries-through-a-restart">keep the entries through a
    /// restart</see>.</remarks>
    [LoggerMessage(1973, LogLevel.Warning,
        "This instance will not save the entries of the distributed cache to disk at shutdown. {Reason}")]
    public partial void OnNotSaved(string reason, Exception? exception = null);

    /// <remarks>This is expected after all instances have crashed. Otherwise, fix the problem that the message names,
    /// and look for an earlier log event 1973.</remarks>
    [LoggerMessage(1974, LogLevel.Warning,
        "The distributed cache started without restoring its previous entries from disk. {Reason}",
        EventName = nameof(OnNotLoaded))]
    private partial void OnNotLoadedWithOption(string reason, Exception? exception);

    [LoggerMessage(1975, LogLevel.Information, "The distributed cache is waiting up to {Seconds} s for {What}.")]
    public partial void OnWait(string what, int seconds, Exception? exception = null);

    /// <remarks>If the instances stop before the folder is available again, empty the folder before you restart
    /// them.</remarks>
    [LoggerMessage(1976, LogLevel.Warning,
        "The distributed cache could not access {Folder} to delete outdated entries that were saved there, and will "
        + "keep trying. Until they are deleted, a restart could load those entries. Reason: {Reason}")]
    public partial void OnNotSearched(string folder, string reason);

    [LoggerMessage(1958, LogLevel.Information,
        "The distributed cache will not keep its entries through a restart of all instances. {Reason}")]
    private partial void OnNotSavedByDefault(string reason);

    [LoggerMessage(1959, LogLevel.Information,
        "The distributed cache started without the entries from before the restart. {Reason}")]
    private partial void OnNotLoadedByDefault(string reason, Exception? exception);
}
