namespace NodeGroups.Runtime;

/// <summary>The file operations on a folder that all nodes share, for the seeds folder, the values in it, and the
/// distributed cache's saved entries. Test clusters simulate them. Thread-safe.</summary>
/// <remarks>Paths are absolute. Methods may block, and throw the usual file exceptions.</remarks>
internal interface ISharedDisk
{
    /// <summary>Gets the operations for a data folder on this disk.</summary>
    IDisk DataDisk { get; }

    /// <summary>Returns the names of the subfolders that the <see cref="DataDisk"/> has created in a folder.</summary>
    IReadOnlyList<string> ListDataFolders(string folder);

    /// <summary>Opens a file of a data folder only for reading, while others may write or delete it.</summary>
    /// <returns>Null if there is no such file.</returns>
    IDiskFile? OpenDataFile(string path);

    /// <summary>Deletes a data folder, which must be empty.</summary>
    void DeleteDataFolder(string path);

    /// <summary>Overwrites the start of a file, and creates the file and its folder with the usual
    /// permissions.</summary>
    /// <returns>The file's last write time, according to the file system.</returns>
    DateTimeOffset Touch(string path, byte[] content);

    /// <summary>Reads a file's first bytes, or all if it has fewer; null if there is no such file.</summary>
    byte[]? ReadStart(string path, int count);

    /// <summary>Lists the files of a folder whose names have an ending, with the time of their last write.</summary>
    IEnumerable<(string Name, DateTimeOffset Written)> ListFiles(string folder, string ending);

    void Delete(string path);

    /// <summary>Runs work that uses the other methods, so that a hanging network share blocks no pool thread.</summary>
    Task<T> RunAsync<T>(Func<T> work);

    /// <summary>Locks a file until the result is disposed or the process ends. A missing file and its folder are created for
    /// their owner only.</summary>
    /// <returns>The lock; null if the file is locked already, also by this process.</returns>
    IDisposable? TryLock(string path);

    /// <summary>Returns whether a file exists and is locked. Concurrent checks do not see each other as
    /// locks.</summary>
    bool IsLocked(string path);

    /// <exception cref="EndOfStreamException">The file has fewer bytes.</exception>
    byte[] Read(string path, long offset, int count);

    /// <summary>Writes bytes that survive a power failure. At the offset 0, the file is created anew for its owner only.</summary>
    void Write(string path, byte[] bytes, long offset);

    /// <summary>Sets a file's last write time, and then renames the file atomically.</summary>
    void Move(string from, string to, DateTimeOffset written);

    /// <summary>Makes a folder's entries survive a power failure, where the system supports that.</summary>
    void Flush(string folder);
}
