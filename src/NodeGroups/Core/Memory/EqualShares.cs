namespace NodeGroups.Runtime;

/// <summary>Divides bytes equally among a changing number of queues. Thread-safe.</summary>
internal sealed class EqualShares(long bytes)
{
    private int _queues;

    public long Each => bytes / Math.Max(1, Volatile.Read(ref _queues));

    public void AddQueues(int change) => Interlocked.Add(ref _queues, change);
}
