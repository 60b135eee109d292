using Microsoft.Extensions.Logging;

namespace NodeGroups.Caching;

/// <summary>The log events of the entries on a disk. None has a key or a value. Thread-safe.</summary>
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
            SaveOutcome.PeerIsSilent => "Another instance has crashed or does not answer, and may have changed them.",
            SaveOutcome.FolderWasEmptied => $"{folder} was emptied while this instance ran.",
            SaveOutcome.StartedWithoutLock => obstacle,
            SaveOutcome.PeerLacksOption => "An instance without KeepOnDiskFor has not ended, and may change them.",
            _ => null,
        };
        if (reason is not null)
        {
            OnNotSaved(reason);
        }
    }

    [LoggerMessage(1971, LogLevel.Information, "The distributed cache has saved {Entries} entries for the next start, in {File}.")]
    public partial void OnSaved(int entries, string file);

    [LoggerMessage(1972, LogLevel.Information, "The distributed cache has loaded {Entries} entries from {File}.")]
    public partial void OnLoaded(int entries, string file);

    /// <remarks>The entries end unless another instance keeps running, or saves them. See
    /// <see href="../docs/distributed-cache.md#keep-the-entries-through-a-restart">keep the entries through a restart</see>.</remarks>
    [LoggerMessage(1973, LogLevel.Warning, "This instance does not save the entries of the distributed cache. {Reason}")]
    public partial void OnNotSaved(string reason, Exception? exception = null);

    /// <remarks>That is expected after a crash of all instances. Otherwise mend what the reason names, and look for event 1973.</remarks>
    [LoggerMessage(1974, LogLevel.Warning, "The distributed cache starts without its former entries. {Reason}")]
    public partial void OnNotLoaded(string reason, Exception? exception = null);

    [LoggerMessage(1975, LogLevel.Information, "The distributed cache waits for {What}, for up to {Seconds} s.")]
    public partial void OnWait(string what, int seconds, Exception? exception = null);

    /// <remarks>If the instances end before the folder is back, empty it before they start again.</remarks>
    [LoggerMessage(1976, LogLevel.Warning,
        "The distributed cache cannot look for saved entries in {Folder}, which its writes would outdate. It keeps trying. {Reason}")]
    public partial void OnNotSearched(string folder, string reason);
}
