using Microsoft.Win32.SafeHandles;

namespace NodeGroups.Runtime;

/// <summary>Implements <see cref="ISharedDisk"/> with real files, which other users and machines may also
/// access.</summary>
internal sealed class ProcessSharedDisk : ISharedDisk
{
    public IDisk DataDisk => ProcessDisk.Instance;

    public IReadOnlyList<string> ListDataFolders(string folder) =>
        [.. new DirectoryInfo(folder).EnumerateDirectories().Select(static one => one.Name)];

    public IDiskFile? OpenDataFile(string path)
    {
        try
        {
            return new ProcessDisk.OpenFile(
                new FileStream(
                    path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0));
        }
        catch (IOException exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    public void DeleteDataFolder(string path) => Directory.Delete(path);

    public DateTimeOffset Touch(string path, byte[] content)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);

        // The file is written in place, because a listing can miss a file that is being replaced. So it must not be a
        // link.
        if (new FileInfo(path).LinkTarget is not null)
        {
            File.Delete(path);
        }

        using (SafeFileHandle file =
            File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete))
        {
            RandomAccess.Write(file, content, fileOffset: 0);
        }

        return File.GetLastWriteTimeUtc(path);
    }

    public byte[]? ReadStart(string path, int count)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        using SafeFileHandle file = OpenForReading(path);
        byte[] bytes = new byte[count];
        return bytes[..RandomAccess.Read(file, bytes, fileOffset: 0)];
    }

    public IEnumerable<(string Name, DateTimeOffset Written)> ListFiles(string folder, string ending) =>
        new DirectoryInfo(folder).EnumerateFiles($"*{ending}")
            .Where(static file => file.Exists)
            .Select(static file => (file.Name, (DateTimeOffset)file.LastWriteTimeUtc));

    public void Delete(string path) => File.Delete(path);

    public Task<T> RunAsync<T>(Func<T> work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    public IDisposable? TryLock(string path)
    {
        ProcessDisk.Instance.CreateFolder(Path.GetDirectoryName(path)!);
        return ProcessDisk.Instance.TryLock(path);
    }

    public bool IsLocked(string path)
    {
        try
        {
            if (File.Exists(path))
            {
                OpenForReading(path).Dispose();
            }

            return false;
        }
        catch (IOException exception) when (exception.HResult == ProcessDisk.LockedCode)
        {
            return true;
        }
    }

    public byte[] Read(string path, long offset, int count)
    {
        using FileStream file = new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        byte[] bytes = new byte[count];
        file.Position = offset;
        file.ReadExactly(bytes);
        return bytes;
    }

    public void Write(string path, byte[] bytes, long offset)
    {
        if (offset == 0)
        {
            // A file that exists would keep its permissions.
            File.Delete(path);
        }

        using FileStream file = ProcessDisk.OpenStream(path, FileShare.Read);
        file.Position = offset;
        file.Write(bytes);
    }

    public void Move(string from, string to, DateTimeOffset written)
    {
        File.SetLastWriteTimeUtc(from, written.UtcDateTime);
        File.Move(from, to, overwrite: true);
    }

    public void Flush(string folder) => ProcessDisk.FlushFolder(folder);

    private static SafeFileHandle OpenForReading(string path) =>
        File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
}
