namespace NodeGroups.Runtime;

/// <summary>The real files of this machine.</summary>
internal sealed class ProcessDisk : IDisk
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private ProcessDisk()
    {
    }

    public static ProcessDisk Instance { get; } = new();

    /// <summary>Gets the system's code for a locked file: a sharing violation, or EWOULDBLOCK.</summary>
    private static int LockedCode =>
        OperatingSystem.IsWindows() ? unchecked((int)0x80070020) : OperatingSystem.IsLinux() ? 11 : 35;

    public void CreateFolder(string path) => _ = OperatingSystem.IsWindows()
        ? Directory.CreateDirectory(path)
        : Directory.CreateDirectory(path, OwnerOnly | UnixFileMode.UserExecute);

    public IReadOnlyList<string> ListFiles(string folder) =>
        [.. new DirectoryInfo(folder).EnumerateFiles().Select(static file => file.Name)];

    public IDisposable? TryLock(string path)
    {
        try
        {
            return OpenStream(path, FileShare.None);
        }
        catch (IOException exception) when (exception.HResult == LockedCode)
        {
            return null;
        }
    }

    public IDiskFile Open(string path) => new OpenFile(OpenStream(path, FileShare.Read));

    public void Delete(string path) => File.Delete(path);

    private static FileStream OpenStream(string path, FileShare share)
    {
        FileStreamOptions options = new()
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.ReadWrite,
            Share = share,
            BufferSize = 0,

            // Not a flush after each write: on Linux, .NET 10 returns normally when that fails.
            Options = FileOptions.WriteThrough,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = OwnerOnly;
        }

        return new FileStream(path, options);
    }

    private sealed class OpenFile(FileStream stream) : IDiskFile
    {
        public long Length => RandomAccess.GetLength(stream.SafeFileHandle);

        public int Read(Span<byte> buffer, long offset) => RandomAccess.Read(stream.SafeFileHandle, buffer, offset);

        public ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, long offset) =>
            RandomAccess.WriteAsync(stream.SafeFileHandle, bytes, offset);

        public ValueTask TruncateAsync(long length)
        {
            RandomAccess.SetLength(stream.SafeFileHandle, length);
            RandomAccess.FlushToDisk(stream.SafeFileHandle);
            return ValueTask.CompletedTask;
        }

        public void Dispose() => stream.Dispose();
    }
}
