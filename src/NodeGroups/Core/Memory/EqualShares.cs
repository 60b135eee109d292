namespace NodeGroups.Runtime;

/// <summary>Divides bytes among a changing number of queues. Each may use what the others leave free, and at least an
/// equal part. Thread-safe.</summary>
internal sealed class EqualShares(long bytes)
{
    private int _queues;
    private long _used;

    /// <summary>Returns the most bytes for a queue that is counted with a size.</summary>
    public long FindLimit(long counted) =>
        Math.Max(bytes / Math.Max(1, Volatile.Read(ref _queues)), bytes - (Volatile.Read(ref _used) - counted));

    /// <summary>Records the new size of a queue. A queue of size 0 takes no part.</summary>
    public void Resize(long before, long after)
    {
        Interlocked.Add(ref _queues, Math.Sign(after) - Math.Sign(before));
        Interlocked.Add(ref _used, after - before);
    }
}
