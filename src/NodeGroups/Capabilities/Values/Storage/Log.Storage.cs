using Microsoft.Extensions.Logging;

namespace NodeGroups.Runtime;

/// <summary>Log events 1720 to 1739, about the data folder.</summary>
internal static partial class StorageLog
{
    [LoggerMessage(1720, LogLevel.Information, "Opened the data folder {Folder}, which has {Count} entries.")]
    public static partial void Opened(ILogger logger, string folder, int count);

    [LoggerMessage(1721, LogLevel.Information,
        "Removed an unfinished line of {Count} bytes from the end of {File}. If the node crashed, that write was "
        + "never acknowledged. If the file is a copy, check that the copy is complete.")]
    public static partial void CutOff(ILogger logger, string file, long count);

    [LoggerMessage(1722, LogLevel.Error,
        "{File} has {Count} damaged lines, starting at line {Line}. The node will use the intact lines, fetch the "
        + "rest from other members, and copy the file to the subfolder 'aside'. Check the disk, and check any values "
        + "that no other member has.")]
    public static partial void Damaged(ILogger logger, string file, long count, long line);

    /// <remarks>Free some disk space, or replace the disk. If another program has changed the files, keep that program
    /// away from the folder. Do not stop all nodes until log event 1724 reports the recovery.</remarks>
    [LoggerMessage(1723, LogLevel.Error,
        "Could not write to the data folder {Folder}. This node will retry every 10 seconds. Until a retry succeeds, "
        + "it will keep changes to shared values only in memory. Reason: {Reason}")]
    public static partial void CannotWrite(ILogger logger, string folder, string reason);

    [LoggerMessage(1724, LogLevel.Information, "The data folder {Folder} is writable again, and is up to date.")]
    public static partial void WritesAgain(ILogger logger, string folder);

    [LoggerMessage(1725, LogLevel.Warning,
        "Could not lock the data folder {Folder}. If a second node uses the same folder, values will be "
        + "corrupted. Use a local disk, and do not set DOTNET_SYSTEM_IO_DISABLEFILELOCKING.")]
    public static partial void NotLocked(ILogger logger, string folder);

    [LoggerMessage(1726, LogLevel.Warning,
        "{File} is missing or empty, and may have contained values. The node will fetch them from other members. "
        + "If you are restoring a backup, restore both values-a and values-b.")]
    public static partial void FileMissing(ILogger logger, string file);

    [LoggerMessage(1727, LogLevel.Warning,
        "This node is shutting down, but {Count} entries were not written to its data folder {Folder}. To avoid "
        + "losing them, keep another member running until this node has restarted with a working disk.")]
    public static partial void ClosedBehind(ILogger logger, string folder, int count);

    [LoggerMessage(1728, LogLevel.Information, "Copied the files of the data folder to {Files}.")]
    public static partial void CopiedAside(ILogger logger, string files);

    [LoggerMessage(1729, LogLevel.Information,
        "This node cannot store shared values in the seeds folder, so a restart of all nodes will lose them. Set "
        + "DataFolder to a local folder, or to an empty string to store nothing. Reason: {Reason}")]
    public static partial void NoDefaultFolder(ILogger logger, string reason);

    /// <remarks>To read another user's folder, run all instances as the same user.</remarks>
    [LoggerMessage(1730, LogLevel.Warning,
        "Could not merge all shared values in {Folder}, so this node may lack some. That folder stays until you delete "
        + "it. Check the values. Reason: {Reason}")]
    public static partial void NotMerged(ILogger logger, string folder, string reason);

    [LoggerMessage(1731, LogLevel.Information,
        "This node has left more than {Limit} groups with shared values. It will delete the values of the earliest "
        + "ones from the seeds folder, starting with {Group}. To keep all of them, set DataFolder.")]
    public static partial void ForgetsGroups(ILogger logger, int limit, GroupName group);
}
