namespace NodeGroups.Runtime;

/// <summary>Divides a memory budget among channels' queues. Each queue may use what the others leave free, and always
/// at least an equal share. Thread-safe.</summary>
internal sealed class EqualShares(long bytes)
{
    private int _queues;
    private long _used;

    /// <summary>Returns the byte limit for a queue, given the size last recorded for it.</summary>
    public long FindLimit(long counted) =>
        Math.Max(bytes / Math.Max(1, Volatile.Read(ref _queues)), bytes - (Volatile.Read(ref _used) - counted));

    /// <summary>Records a queue's new size. An empty queue gets no share.</summary>
    public void Resize(long before, long after)
    {
        Interlocked.Add(ref _queues, Math.Sign(after) - Math.Sign(before));
        Interlocked.Add(ref _used, after - before);
    }
}
