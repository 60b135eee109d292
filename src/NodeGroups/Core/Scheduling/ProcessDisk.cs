using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace NodeGroups.Runtime;

/// <summary>Implements <see cref="IDisk"/> on the real file system.</summary>
internal sealed class ProcessDisk : IDisk
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private ProcessDisk()
    {
    }

    public static ProcessDisk Instance { get; } = new();

    /// <summary>Gets the system's code for a locked file: a sharing violation, or EWOULDBLOCK.</summary>
    public static int LockedCode =>
        OperatingSystem.IsWindows() ? unchecked((int)0x80070020) : OperatingSystem.IsLinux() ? 11 : 35;

    public void CreateFolder(string path)
    {
        List<string> parents = [];
        for (DirectoryInfo folder = new(path); folder is { Exists: false, Parent: { } parent }; folder = parent)
        {
            parents.Add(parent.FullName);
        }

        _ = OperatingSystem.IsWindows()
            ? Directory.CreateDirectory(path)
            : Directory.CreateDirectory(path, OwnerOnly | UnixFileMode.UserExecute);
        parents.ForEach(FlushFolder);
    }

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

    public IDiskFile Open(string path)
    {
        OpenFile file = new(OpenStream(path, FileShare.Read));
        FlushFolder(Path.GetDirectoryName(path)!);
        return file;
    }

    public void Delete(string path) => File.Delete(path);

    /// <summary>Makes the names in a folder survive a power failure, for which .NET has no method. Errors are ignored,
    /// because some file systems cannot do it, and a parent may be unreadable.</summary>
    public static void FlushFolder(string path)
    {
        if (!OperatingSystem.IsWindows() && OpenDirectory(Encoding.UTF8.GetBytes(path + '\0')) is not 0 and nint folder)
        {
            _ = Flush(DescriptorOf(folder));
            _ = CloseDirectory(folder);
        }
    }

    [DllImport("libc", EntryPoint = "opendir")]
    private static extern nint OpenDirectory(byte[] path);

    [DllImport("libc", EntryPoint = "dirfd")]
    private static extern int DescriptorOf(nint directory);

    [DllImport("libc", EntryPoint = "fsync")]
    private static extern int Flush(int descriptor);

    [DllImport("libc", EntryPoint = "closedir")]
    private static extern int CloseDirectory(nint directory);

    /// <summary>Opens a file whose writes go through to the disk. A missing one is created for its owner only.</summary>
    public static FileStream OpenStream(string path, FileShare share)
    {
        FileStreamOptions options = new()
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.ReadWrite,
            Share = share,
            BufferSize = 0,

            // Write-through is used because on Linux, .NET 10 does not report a failed flush.
            Options = FileOptions.WriteThrough,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = OwnerOnly;
        }

        return new FileStream(path, options);
    }

    internal sealed class OpenFile(FileStream stream) : IDiskFile
    {
        // Each use of the stream's property costs a system call.
        private readonly SafeFileHandle _handle = stream.SafeFileHandle;

        public long Length => RandomAccess.GetLength(_handle);

        public long? FindLengthAtPath()
        {
            FileSystemInfo file = new FileInfo(stream.Name);
            if (file.Exists && file.Attributes.HasFlag(FileAttributes.ReparsePoint))
            {
                file = file.ResolveLinkTarget(returnFinalTarget: true) ?? file;
            }

            return file is FileInfo { Exists: true } found ? found.Length : null;
        }

        public int Read(Span<byte> buffer, long offset) => RandomAccess.Read(_handle, buffer, offset);

        public async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, long offset)
        {
            await RandomAccess.WriteAsync(_handle, bytes, offset).ConfigureAwait(false);
            if (OperatingSystem.IsMacOS())
            {
                // On macOS, write-through reaches only the drive's cache.
                RandomAccess.FlushToDisk(_handle);
            }
        }

        public ValueTask TruncateAsync(long length)
        {
            RandomAccess.SetLength(_handle, length);
            RandomAccess.FlushToDisk(_handle);
            return ValueTask.CompletedTask;
        }

        public void Dispose() => stream.Dispose();
    }
}
