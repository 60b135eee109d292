using NodeGroups.Runtime;

namespace NodeGroups.Tests.Storage;

/// <summary>A disk in memory with one folder, whose changes fail as a test wants.</summary>
internal sealed class FaultyDisk : IDisk
{
    public static readonly string Folder = Path.GetFullPath("/data");

    private bool _isLocked;

    /// <summary>Gets the files by their paths in the folder.</summary>
    public SortedDictionary<string, byte[]> Files { get; } = new(StringComparer.Ordinal);

    /// <summary>Gets the number of writes and truncations so far.</summary>
    public int Changes { get; private set; }

    /// <summary>Gets or sets which changes fail, by their numbers from 0. A write leaves half of its bytes.</summary>
    public Func<int, bool> Fails { get; set; } = static _ => false;

    /// <summary>Gets the files as a power failure would have left them, during and after each change.</summary>
    public List<FaultyDisk> Moments { get; } = [];

    public bool IgnoresLocks { get; init; }

    public byte[] Values => [.. Files["values-a"], .. Files["values-b"]];

    public FaultyDisk Clone()
    {
        FaultyDisk clone = new();
        Files.ToList().ForEach(file => clone.Files.Add(file.Key, [.. file.Value]));
        return clone;
    }

    public void CreateFolder(string path)
    {
    }

    public IReadOnlyList<string> ListFiles(string folder) =>
    [
        .. Files.Keys.Where(name => Path.GetDirectoryName(Path.GetFullPath(name, Folder)) == folder)
            .Select(static name => Path.GetFileName(name)),
    ];

    public IDisposable? TryLock(string path)
    {
        bool wasLocked = _isLocked;
        _isLocked = true;
        return wasLocked && !IgnoresLocks ? null : new FileLock(this);
    }

    public IDiskFile Open(string path)
    {
        Files.TryAdd(NameOf(path), []);
        return new OpenFile(this, NameOf(path));
    }

    public void Delete(string path) => Files.Remove(NameOf(path));

    private static string NameOf(string path) => Path.GetRelativePath(Folder, path).Replace('\\', '/');

    private ValueTask Change(string name, byte[] half, byte[] whole)
    {
        Files[name] = half;
        Moments.Add(Clone());
        if (Fails(Changes++))
        {
            throw new IOException("No space left on device");
        }

        Files[name] = whole;
        Moments.Add(Clone());
        return default;
    }

    private sealed class FileLock(FaultyDisk disk) : IDisposable
    {
        public void Dispose() => disk._isLocked = false;
    }

    private sealed class OpenFile(FaultyDisk disk, string name) : IDiskFile
    {
        public long Length => Bytes.Length;

        private byte[] Bytes => disk.Files[name];

        public long? FindLengthAtPath() => Length;

        public int Read(Span<byte> buffer, long offset)
        {
            int count = Math.Min(buffer.Length, Bytes.Length - (int)offset);
            Bytes.AsSpan((int)offset, count).CopyTo(buffer);
            return count;
        }

        public ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, long offset) =>
            disk.Change(name, With(bytes.Span[..(bytes.Length / 2)], (int)offset), With(bytes.Span, (int)offset));

        public ValueTask TruncateAsync(long length) => disk.Change(name, Bytes, Bytes[..(int)length]);

        public void Dispose()
        {
        }

        private byte[] With(ReadOnlySpan<byte> bytes, int offset) =>
            [.. Bytes[..offset], .. bytes, .. Bytes.Skip(offset + bytes.Length)];
    }
}
