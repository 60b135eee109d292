using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Testing;

/// <summary>
/// The <see cref="Platform"/> of a test host's process. It gives the node a simulated clock and disk, and randomness
/// that derives from the run's seed.
/// </summary>
/// <param name="clock">The clock of the process.</param>
/// <param name="random">The random number generator of the process.</param>
/// <param name="disk">The host's files.</param>
/// <param name="sharedData">The data folders among the shared files.</param>
/// <param name="world">What all hosts share.</param>
/// <param name="endpoint">Tells how long queued work waits while the test starves the host's thread pool.</param>
/// <param name="heapLimit">The heap limit that the node sees, in bytes.</param>
internal sealed class HostPlatform(
    TimeProvider clock,
    DeterministicRandom random,
    DiskAccess disk,
    DiskAccess sharedData,
    World world,
    Endpoint endpoint,
    long heapLimit)
    : Platform(clock)
{
    private readonly Lock _lock = new();
    private readonly int _processId = 1000 + random.NextInt32(30_000);

    public override PoolWatch? PoolWatch => world.Threads?.PoolWatch;

    public override bool WatchesWorkers => true;

    public override long HeapLimit => heapLimit;

    public override IDisk Disk => disk;

    public override ISharedDisk SharedDisk => new SharedDiskAccess(world, disk, Clock, sharedData);

    public override void StartThread(string name, Action code)
    {
        if (world.Threads is not { } threads)
        {
            ThreadPool.UnsafeQueueUserWorkItem(static code => code(), code, preferLocal: false);
        }
        else
        {
            threads.StartThread(name, code);
        }
    }

    public override void QueueWork(IThreadPoolWorkItem work)
    {
        TimeSpan wait = endpoint.Starvation;
        if (wait == TimeSpan.Zero)
        {
            base.QueueWork(work);
            return;
        }

        Clock.CreateTimer(_ => base.QueueWork(work), null, wait, Timeout.InfiniteTimeSpan);
    }

    public override ulong DrawSeed()
    {
        lock (_lock)
        {
            return random.NextUInt64();
        }
    }

    public override string DrawSecret(int digits) =>
        new([.. Enumerable.Range(0, digits).Select(_ => "0123456789abcdef"[(int)(DrawSeed() % 16)])]);

    public override ProcessStatistics ReadStatistics() => new(_processId, HeapUsedBytes: 0, HeapTotalBytes: 0);
}
