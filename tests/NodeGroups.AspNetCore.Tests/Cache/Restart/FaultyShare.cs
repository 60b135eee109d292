using NodeGroups.Runtime;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The shared disk of one process in a test cluster, with faults.</summary>
internal sealed class FaultyShare(ISharedDisk disk) : ISharedDisk
{
    private readonly HashSet<string> _localLocks = [];

    /// <summary>Gets or sets how many more steps end before all block for ever.</summary>
    public int StepsLeft { get; set; } = int.MaxValue;

    /// <summary>Gets or sets what runs before each operation, with its name and its path. It may throw.</summary>
    public Action<string, string> Before { get; set; } = static (_, _) => { };

    public bool IgnoresLocks { get; set; }

    /// <summary>Gets or sets whether locks exclude only this process, as those of a share with <c>nobrl</c> do.</summary>
    public bool HasLocalLocks { get; set; }

    public bool IsBlocked => StepsLeft < 0;

    /// <summary>Gets or sets what returns the delay of the next step, or null for none.</summary>
    public Func<Task?> Delay { get; set; } = static () => null;

    public IDisk DataDisk => disk.DataDisk;

    public IReadOnlyList<string> ListDataFolders(string folder) => disk.ListDataFolders(folder);

    public IDiskFile? OpenDataFile(string path) => disk.OpenDataFile(path);

    public void DeleteDataFolder(string path) => disk.DeleteDataFolder(path);

    public Task<T> RunAsync<T>(Func<T> work)
    {
        if (--StepsLeft < 0)
        {
            return new TaskCompletionSource<T>().Task;
        }

        return Delay() is { } delay ? RunLateAsync() : disk.RunAsync(work);

        async Task<T> RunLateAsync()
        {
            await delay;
            return await disk.RunAsync(work);
        }
    }

    public DateTimeOffset Touch(string path, byte[] content) => Use(nameof(Touch), path).Touch(path, content);

    public byte[]? ReadStart(string path, int count) => Use(nameof(ReadStart), path).ReadStart(path, count);

    public bool IsLocked(string path) => Use(nameof(IsLocked), path).IsLocked(path);

    public IEnumerable<(string Name, DateTimeOffset Written)> ListFiles(string folder, string ending) =>
        Use(nameof(ListFiles), folder).ListFiles(folder, ending);

    public void Delete(string path) => Use(nameof(Delete), path).Delete(path);

    public IDisposable? TryLock(string path)
    {
        if (IgnoresLocks)
        {
            return Stream.Null;
        }

        if (!HasLocalLocks)
        {
            return Use(nameof(TryLock), path).TryLock(path);
        }

        // That creates the file.
        disk.TryLock(path)?.Dispose();
        return _localLocks.Add(path) ? new LocalLock(_localLocks, path) : null;
    }

    public byte[] Read(string path, long offset, int count) => Use(nameof(Read), path).Read(path, offset, count);

    public void Write(string path, byte[] bytes, long offset) => Use(nameof(Write), path).Write(path, bytes, offset);

    public void Move(string from, string to, DateTimeOffset written) => Use(nameof(Move), to).Move(from, to, written);

    public void Flush(string folder) => Use(nameof(Flush), folder).Flush(folder);

    private ISharedDisk Use(string operation, string path)
    {
        Before(operation, path);
        return disk;
    }

    private sealed class LocalLock(HashSet<string> locks, string path) : IDisposable
    {
        public void Dispose() => locks.Remove(path);
    }
}

/// <summary>The platform of a host in virtual time, with another shared disk.</summary>
internal sealed class PlatformWithShare(Platform host, ISharedDisk share) : Platform(host.Clock)
{
    /// <summary>Gets the share of a core that the process uses.</summary>
    public double CpuShare { get; init; }

    public override TimeSpan CpuTime => CpuShare * Clock.GetElapsedTime(ClockOrigin);

    public override PoolWatch? PoolWatch => host.PoolWatch;

    public override bool WatchesWorkers => host.WatchesWorkers;

    public override IDisk Disk => host.Disk;

    public override ISharedDisk SharedDisk => share;

    public override void QueueWork(IThreadPoolWorkItem work) => host.QueueWork(work);

    public override void StartThread(string name, Action code) => host.StartThread(name, code);

    public override ulong DrawSeed() => host.DrawSeed();

    public override string DrawSecret(int digits) => host.DrawSecret(digits);

    public override ProcessStatistics ReadStatistics() => host.ReadStatistics();
}
