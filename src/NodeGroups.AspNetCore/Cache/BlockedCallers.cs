using NodeGroups.Runtime;

namespace NodeGroups.Caching;

/// <summary>Blocks synchronous callers of the distributed cache, such as sessions, and reports their threads so that
/// the thread pool grows. Otherwise no thread might be left to receive the responses. Thread-safe.</summary>
internal sealed class BlockedCallers(PoolWatch? watch) : PoolUser
{
    private int _count;

    public override int Running => Volatile.Read(ref _count);

    public override bool HoldsThreads => Running > 0;

    public T Wait<T>(ValueTask<T> call)
    {
        if (call.IsCompletedSuccessfully)
        {
            return call.Result;
        }

        Task<T> task = call.AsTask();
        Wait(task);
        return task.Result;
    }

    public void Wait(Task call)
    {
        Interlocked.Increment(ref _count);
        try
        {
            if (!call.IsCompleted)
            {
                watch?.Add(this);
            }

            call.GetAwaiter().GetResult();
        }
        finally
        {
            Interlocked.Decrement(ref _count);
        }
    }

    public override int CountHeldThreads() => Running;
}
