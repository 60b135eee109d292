using NodeGroups.Runtime;

namespace NodeGroups.Testing;

/// <summary>
/// One process's access to the in-memory files that all test hosts share. Partitions do not affect it. Thread-safe.
/// </summary>
/// <param name="world">What all hosts share.</param>
/// <param name="process">The process's own disk access, which knows whether the process has ended.</param>
/// <param name="clock">The clock of the process.</param>
/// <param name="data">The process's access to <see cref="World.SharedData"/>.</param>
internal sealed class SharedDiskAccess(World world, DiskAccess process, TimeProvider clock, DiskAccess data)
    : ISharedDisk
{
    public IDisk DataDisk => data;

    public IReadOnlyList<string> ListDataFolders(string folder) => data.Use<string[]>(() =>
    [
        .. world.SharedData.Files.Keys.Select(Path.GetDirectoryName).Distinct()
            .Where(path => Path.GetDirectoryName(path) == folder).Select(static path => Path.GetFileName(path)!),
    ]);

    public IDiskFile? OpenDataFile(string path) =>
        data.Use(() => world.SharedData.Files.ContainsKey(path) ? data.Open(path) : null);

    public void DeleteDataFolder(string path)
    {
        // Folders are implied by the paths of the files.
    }

    public DateTimeOffset Touch(string path, byte[] content) => Use(_ =>
    {
        SharedFile file = FindOrCreate(path);
        file.Content.Position = 0;
        file.Content.Write(content);
        return file.Written = world.Clock.GetUtcNow();
    });

    public byte[]? ReadStart(string path, int count) =>
        Use(files => files.GetValueOrDefault(path)?.Content.ToArray().Take(count).ToArray());

    public IEnumerable<(string Name, DateTimeOffset Written)> ListFiles(string folder, string ending) => Use(files => files
        .Where(file => Path.GetDirectoryName(file.Key) == folder && file.Key.EndsWith(ending, StringComparison.Ordinal))
        .Select(static file => (Path.GetFileName(file.Key), file.Value.Written))
        .ToArray());

    public void Delete(string path) => Use(files => files.Remove(path));

    /// <summary>Runs the work after a millisecond, so that a fault or another host can act between two steps.</summary>
    public async Task<T> RunAsync<T>(Func<T> work)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(1), clock).ConfigureAwait(false);
        return work();
    }

    public IDisposable? TryLock(string path) => Use(_ =>
    {
        SharedFile file = FindOrCreate(path);
        if (file.LockedBy is { HasEnded: false })
        {
            return null;
        }

        file.LockedBy = process;
        return new FileLock(world, file, process);
    });

    public bool IsLocked(string path) => Use(files => files.GetValueOrDefault(path)?.LockedBy is { HasEnded: false });

    public byte[] Read(string path, long offset, int count) => Use(_ =>
    {
        MemoryStream content = Find(path).Content;
        byte[] bytes = new byte[count];
        content.Position = offset;
        content.ReadExactly(bytes);
        return bytes;
    });

    public void Write(string path, byte[] bytes, long offset) => Use(_ =>
    {
        SharedFile file = FindOrCreate(path);
        file.Content.SetLength(offset == 0 ? 0 : file.Content.Length);
        file.Content.Position = offset;
        file.Content.Write(bytes);
        return file.Written = world.Clock.GetUtcNow();
    });

    public void Move(string from, string to, DateTimeOffset written) => Use(files =>
    {
        files[to] = Find(from);
        files[to].Written = written;
        return files.Remove(from);
    });

    public void Flush(string folder)
    {
        // Shared files never lose a write in a test cluster, so there is nothing to flush.
    }

    private SharedFile Find(string path) =>
        world.SharedFiles.GetValueOrDefault(path) ?? throw new FileNotFoundException($"Could not find file '{path}'.", path);

    private SharedFile FindOrCreate(string path) =>
        world.SharedFiles.TryGetValue(path, out SharedFile? file) ? file : world.SharedFiles[path] = new SharedFile();

    private T Use<T>(Func<SortedDictionary<string, SharedFile>, T> use) => process.Use(() =>
    {
        lock (world.SharedFiles)
        {
            return use(world.SharedFiles);
        }
    });

    private sealed class FileLock(World world, SharedFile file, DiskAccess holder) : IDisposable
    {
        public void Dispose()
        {
            lock (world.SharedFiles)
            {
                file.LockedBy = file.LockedBy == holder ? null : file.LockedBy;
            }
        }
    }
}
