using Microsoft.Extensions.Logging;

namespace NodeGroups.Caching;

/// <summary>The log events about saving and loading the distributed cache. None contains a cache key or value.
/// Thread-safe.</summary>
internal sealed partial class RestartDiagnostics(ILogger logger)
{
    /// <summary>Logs why the entries were neither handed over nor saved, if that is so.</summary>
    /// <param name="outcome">What has become of them.</param>
    /// <param name="folder">The seeds folder.</param>
    /// <param name="obstacle">Why the instance has started without the lock; null if it had the lock.</param>
    public void OnShutdown(SaveOutcome outcome, string folder, string? obstacle)
    {
        string? reason = outcome switch
        {
            SaveOutcome.PeerIsSilent =>
                "Another instance has crashed or is not responding, and may have changed the entries.",
            SaveOutcome.FolderWasEmptied => $"{folder} was emptied while this instance was running.",
            SaveOutcome.StartedWithoutLock => obstacle,
            SaveOutcome.PeerLacksOption =>
                "An instance without KeepOnDiskFor is still running, and may change the entries.",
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
        "This instance will not save the entries of the distributed cache to disk at shutdown, although KeepOnDiskFor "
        + "is set. {Reason}")]
    public partial void OnNotSaved(string reason, Exception? exception = null);

    /// <remarks>This is expected after all instances have crashed. Otherwise, fix the problem that the message names,
    /// and look for an earlier log event 1973.</remarks>
    [LoggerMessage(1974, LogLevel.Warning,
        "The distributed cache started without restoring its previous entries from disk. {Reason}")]
    public partial void OnNotLoaded(string reason, Exception? exception = null);

    [LoggerMessage(1975, LogLevel.Information, "The distributed cache is waiting up to {Seconds} s for {What}.")]
    public partial void OnWait(string what, int seconds, Exception? exception = null);

    /// <remarks>If the instances stop before the folder is available again, empty the folder before you restart
    /// them.</remarks>
    [LoggerMessage(1976, LogLevel.Warning,
        "The distributed cache could not access {Folder} to delete outdated entries that were saved there, and will "
        + "keep trying. Until they are deleted, a restart could load those entries. Reason: {Reason}")]
    public partial void OnNotSearched(string folder, string reason);
}
