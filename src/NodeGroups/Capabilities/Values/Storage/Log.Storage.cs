using Microsoft.Extensions.Logging;

namespace NodeGroups.Runtime;

/// <summary>Log lines about the data folder: 1720 to 1739.</summary>
internal static partial class StorageLog
{
    [LoggerMessage(1720, LogLevel.Information, "Opened the data folder {Folder}. Entries in it: {Count}.")]
    public static partial void Opened(ILogger logger, string folder, int count);

    [LoggerMessage(1721, LogLevel.Information,
        "{File} ends with an unfinished line, which is removed. Bytes in it: {Count}. After a crash, that write was "
        + "never confirmed. If the file is a copy, check that it is whole.")]
    public static partial void CutOff(ILogger logger, string file, long count);

    [LoggerMessage(1722, LogLevel.Error,
        "{File} is damaged in {Count} of its lines, first in line {Line}. The other lines count, members supply the "
        + "rest, and the subfolder aside gets a copy. Check the disk, and the values if no other member has them.")]
    public static partial void Damaged(ILogger logger, string file, long count, long line);

    /// <remarks>Make room, or replace the disk. If another program has changed the files, keep it away from the folder.
    /// Do not stop all nodes before event 1724.</remarks>
    [LoggerMessage(1723, LogLevel.Error,
        "Cannot write to the data folder {Folder}. This node works from memory, confirms nothing as stored, and tries "
        + "again every 10 seconds: {Reason}")]
    public static partial void CannotWrite(ILogger logger, string folder, string reason);

    [LoggerMessage(1724, LogLevel.Information, "The data folder {Folder} works again, and has caught up.")]
    public static partial void WritesAgain(ILogger logger, string folder);

    [LoggerMessage(1725, LogLevel.Warning,
        "The data folder {Folder} cannot be locked, so a second node on it would go unnoticed and destroy values. Use "
        + "a local disk, and do not set DOTNET_SYSTEM_IO_DISABLEFILELOCKING.")]
    public static partial void NotLocked(ILogger logger, string folder);

    [LoggerMessage(1726, LogLevel.Warning,
        "{File} is missing or empty, and may have had values. Members supply them. If this is a backup, restore both "
        + "files.")]
    public static partial void FileMissing(ILogger logger, string file);

    [LoggerMessage(1727, LogLevel.Warning,
        "This node stops, and its data folder {Folder} lacks {Count} of its entries. Keep another member running "
        + "until this one has started again with a disk that works.")]
    public static partial void ClosedBehind(ILogger logger, string folder, int count);

    [LoggerMessage(1728, LogLevel.Information, "Copied the files of the data folder to {Files}.")]
    public static partial void CopiedAside(ILogger logger, string files);
}
