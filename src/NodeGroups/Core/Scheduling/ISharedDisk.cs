namespace NodeGroups.Runtime;

/// <summary>The files that all nodes of a cluster reach, as far as a seeds folder needs them. Thread-safe.</summary>
/// <remarks>Paths are absolute. Members may block, and throw what the system's file operations throw.</remarks>
internal interface ISharedDisk
{
    /// <summary>Writes a file whose content does not matter, and creates its folder.</summary>
    /// <returns>The time that the file system has given it.</returns>
    DateTimeOffset Touch(string path);

    /// <summary>Lists the files of a folder whose names have an ending, with the time of their last write.</summary>
    IEnumerable<(string Name, DateTimeOffset Written)> ListFiles(string folder, string ending);

    void Delete(string path);

    /// <summary>Runs work that uses the other members, so that a share which blocks holds up no thread of the pool.</summary>
    Task<T> RunAsync<T>(Func<T> work);

    /// <summary>Locks a file until the result is disposed or the process ends. A missing file and its folder are created for
    /// their owner only.</summary>
    /// <returns>The lock; null if the file is locked already, also by this process.</returns>
    IDisposable? TryLock(string path);

    /// <exception cref="EndOfStreamException">The file has fewer bytes.</exception>
    byte[] Read(string path, long offset, int count);

    /// <summary>Writes bytes that survive a power failure. At the offset 0, the file is created anew for its owner only.</summary>
    void Write(string path, byte[] bytes, long offset);

    /// <summary>Renames a file in one step, and sets the time of its last write before that.</summary>
    void Move(string from, string to, DateTimeOffset written);

    /// <summary>Lets the changes of a folder's names survive a power failure, where the system can do that.</summary>
    void Flush(string folder);
}
