using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Testing;

/// <summary>
/// One process's access to its test host's in-memory disk. Writes take time, and a crash can leave them incomplete.
/// Thread-safe.
/// </summary>
/// <param name="disk">The host's disk.</param>
/// <param name="clock">The clock of the process.</param>
/// <param name="random">Decides how long a change takes, and how much of it survives a crash.</param>
internal sealed class DiskAccess(HostDisk disk, TimeProvider clock, DeterministicRandom random) : IDisk
{
    private const int LongestChangeMilliseconds = 3;

    // Only one process at a time uses a data folder, so no other can hold a lock.
    private readonly HashSet<string> _locked = [];
    private readonly List<Change> _changes = [];
    private volatile bool _hasEnded;

    public bool HasEnded => _hasEnded;

    public void CreateFolder(string path)
    {
        // Folders are implied by the paths of the files.
    }

    public IReadOnlyList<string> ListFiles(string folder) => Use<string[]>(() =>
    [
        .. disk.Files.Keys.Where(path => Path.GetDirectoryName(path) == Path.TrimEndingDirectorySeparator(folder))
            .Select(static path => Path.GetFileName(path)),
    ]);

    public IDisposable? TryLock(string path) => Use(() => _locked.Add(path) ? new FileLock(this, path) : null);

    public IDiskFile Open(string path) => Use(() =>
        new OpenFile(this, disk.Files.TryGetValue(path, out MemoryStream? file) ? file : disk.Files[path] = new()));

    public void Delete(string path) => Use(() => disk.Files.Remove(path));

    /// <summary>Closes the files of the process. Of each change in progress, nothing, a part or all remains.</summary>
    public void End()
    {
        lock (disk.Lock)
        {
            _hasEnded = true;
            _changes.ForEach(change => change.Apply(random.NextInt32(change.Steps + 1)));
            _changes.Clear();
        }
    }

    /// <exception cref="IOException">The process has ended. In a real-time cluster, its code can still be
    /// running.</exception>
    public T Use<T>(Func<T> use)
    {
        lock (disk.Lock)
        {
            return _hasEnded ? throw new IOException("The host's process has ended.") : use();
        }
    }

    private void Unlock(string path)
    {
        lock (disk.Lock)
        {
            _locked.Remove(path);
        }
    }

    private async ValueTask ChangeAsync(Change change)
    {
        TimeSpan time = Use(() =>
        {
            _changes.Add(change);
            return TimeSpan.FromMilliseconds(1 + random.NextInt32(LongestChangeMilliseconds));
        });
        await Task.Delay(time, clock).ConfigureAwait(false);
        Use(() =>
        {
            change.Apply(change.Steps);
            return _changes.Remove(change);
        });
    }

    /// <summary>A pending write or truncation, which a crash can interrupt.</summary>
    /// <param name="Steps">The number of its parts.</param>
    /// <param name="Apply">Applies the given number of parts.</param>
    private sealed record Change(int Steps, Action<int> Apply);

    private sealed class FileLock(DiskAccess access, string path) : IDisposable
    {
        public void Dispose() => access.Unlock(path);
    }

    private sealed class OpenFile(DiskAccess access, MemoryStream file) : IDiskFile
    {
        public long Length => access.Use(() => file.Length);

        // Only the node has access to a host's files.
        public long? FindLengthAtPath() => Length;

        public int Read(Span<byte> buffer, long offset)
        {
            Memory<byte> rest = access.Use(() => file.GetBuffer().AsMemory(0, (int)file.Length));
            rest = rest[(int)Math.Min(offset, rest.Length)..];
            int count = Math.Min(rest.Length, buffer.Length);
            rest.Span[..count].CopyTo(buffer);
            return count;
        }

        public ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, long offset) =>
            access.ChangeAsync(new Change(bytes.Length, count =>
            {
                file.Position = offset;
                file.Write(bytes.Span[..count]);
            }));

        public ValueTask TruncateAsync(long length) =>
            access.ChangeAsync(new Change(Steps: 1, count => file.SetLength(count == 0 ? file.Length : length)));

        public void Dispose()
        {
            // The bytes belong to the host.
        }
    }
}
