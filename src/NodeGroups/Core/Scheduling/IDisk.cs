namespace NodeGroups.Runtime;

/// <summary>The file operations that a node's data folder needs, as an interface that test clusters can simulate.
/// Thread-safe.</summary>
/// <remarks>Paths are absolute. Methods may block, and throw the usual file exceptions. There is no rename: not every
/// system can flush a folder, so a power failure could undo a rename.</remarks>
internal interface IDisk
{
    /// <summary>Creates a folder that only its owner can access, unless it exists.</summary>
    void CreateFolder(string path);

    /// <summary>Returns the names of a folder's files, in any order.</summary>
    IReadOnlyList<string> ListFiles(string folder);

    /// <summary>Locks a file until the result is disposed or the process ends. A missing file is created.</summary>
    /// <returns>The lock; null if the file is locked already, also by this process.</returns>
    IDisposable? TryLock(string path);

    /// <summary>Opens a file to read and write. A missing file is created for its owner only.</summary>
    IDiskFile Open(string path);

    void Delete(string path);
}

/// <summary>An open file of an <see cref="IDisk"/>. A completed change survives a power failure. Not
/// thread-safe.</summary>
internal interface IDiskFile : IDisposable
{
    long Length { get; }

    /// <summary>Returns the size of the file that is currently at this file's path; null if there is none.</summary>
    long? FindLengthAtPath();

    /// <returns>The number of bytes read; 0 at the end.</returns>
    int Read(Span<byte> buffer, long offset);

    /// <summary>Writes bytes. If this fails or the process ends, the file may have some of them.</summary>
    ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, long offset);

    ValueTask TruncateAsync(long length);
}
