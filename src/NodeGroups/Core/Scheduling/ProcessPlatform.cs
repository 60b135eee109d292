using System.Buffers.Binary;
using System.Security.Cryptography;

namespace NodeGroups.Runtime;

/// <summary>The <see cref="Platform"/> used in production: the system clock, real randomness, and this process's
/// threads and files.</summary>
internal sealed class ProcessPlatform : Platform
{
    private ProcessPlatform()
        : base(TimeProvider.System)
    {
    }

    public static ProcessPlatform Instance { get; } = new();

    public override PoolWatch? PoolWatch => PoolWatch.Shared;

    public override bool WatchesWorkers => PoolWatch is not null;

    public override bool IsPoolIdle => ThreadPool.PendingWorkItemCount == 0;

    public override IDisk Disk => ProcessDisk.Instance;

    public override ISharedDisk SharedDisk { get; } = new ProcessSharedDisk();

    public override bool HasLastingFiles => true;

    public override void StartThread(string name, Action code) =>
        new Thread(code.Invoke) { IsBackground = true, Name = name }.UnsafeStart();

    public override IDisposable AtExit(Func<Task> work) => new ProcessExit(work);

    /// <summary>Draws a random number from a GUID. This does not load the cryptography library, which would take longer
    /// than to create a node.</summary>
    public override ulong DrawSeed()
    {
        Span<byte> bits = stackalloc byte[2 * sizeof(ulong)];
        Guid.NewGuid().TryWriteBytes(bits);

        // Six bits of a GUID are fixed, at different places of the two halves.
        return BinaryPrimitives.ReadUInt64LittleEndian(bits) ^ BinaryPrimitives.ReadUInt64LittleEndian(bits[8..]);
    }

    public override string DrawSecret(int digits) => RandomNumberGenerator.GetHexString(digits, lowercase: true);

    public override TimeSpan CpuTime => Environment.CpuUsage.TotalTime;

    public override long HeapLimit => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    public override long LiveHeapBytes
    {
        get
        {
            GCMemoryInfo blocking = GC.GetGCMemoryInfo(GCKind.FullBlocking);
            GCMemoryInfo background = GC.GetGCMemoryInfo(GCKind.Background);
            return (blocking.Index > background.Index ? blocking : background).PromotedBytes;
        }
    }

    public override ProcessStatistics ReadStatistics()
    {
        long used = GC.GetTotalMemory(forceFullCollection: false);
        long total = Math.Max(used, GC.GetGCMemoryInfo().TotalCommittedBytes); // 0 before the first collection
        return new ProcessStatistics(Environment.ProcessId, used, total);
    }
}
