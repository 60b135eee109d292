using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Testing;

/// <summary>The platform of a host's process, in which all chance comes from the run's seed.</summary>
/// <param name="clock">The clock of the process.</param>
/// <param name="random">The generator of the process.</param>
/// <param name="disk">The host's files.</param>
/// <param name="threads">See <see cref="World.Threads"/>.</param>
internal sealed class HostPlatform(TimeProvider clock, DeterministicRandom random, IDisk disk, Platform? threads)
    : Platform(clock)
{
    private readonly Lock _lock = new();
    private readonly int _processId = 1000 + random.NextInt32(30_000);

    public override PoolWatch? PoolWatch => threads?.PoolWatch;

    public override bool WatchesWorkers => true;

    public override IDisk Disk => disk;

    public override void StartThread(string name, Action code)
    {
        if (threads is null)
        {
            ThreadPool.UnsafeQueueUserWorkItem(static code => code(), code, preferLocal: false);
        }
        else
        {
            threads.StartThread(name, code);
        }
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

    public override ProcessFigures ReadFigures() => new(_processId, HeapUsedBytes: 0, HeapTotalBytes: 0);
}
