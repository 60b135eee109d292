using NodeGroups.Runtime;

namespace NodeGroups.Tests;

/// <summary>The real platform with the clock of a test.</summary>
internal sealed class PlatformWithClock(TimeProvider clock, bool watchesWorkers = false) : Platform(clock)
{
    /// <summary>Gets what takes the work for the pool's queue.</summary>
    public Action<IThreadPoolWorkItem> Pool { get; init; } = ProcessPlatform.Instance.QueueWork;

    private readonly ProcessPlatform _real = ProcessPlatform.Instance;

    public long Heap { get; init; } = long.MaxValue;

    public override long HeapLimit => Heap;

    public long LiveBytes { get; init; }

    public override long LiveHeapBytes => LiveBytes;

    public override PoolWatch? PoolWatch => null;

    public override bool WatchesWorkers => watchesWorkers;

    public override IDisk Disk => _real.Disk;

    public override ISharedDisk SharedDisk => _real.SharedDisk;

    public override void QueueWork(IThreadPoolWorkItem work) => Pool(work);

    public override void StartThread(string name, Action code) => _real.StartThread(name, code);

    public override ulong DrawSeed() => _real.DrawSeed();

    public override string DrawSecret(int digits) => _real.DrawSecret(digits);

    public override ProcessStatistics ReadStatistics() => _real.ReadStatistics();
}
