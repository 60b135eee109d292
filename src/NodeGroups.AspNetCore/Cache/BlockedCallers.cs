using NodeGroups.Runtime;

namespace NodeGroups.Caching;

/// <summary>Lets synchronous callers wait, as those of sessions are. They hold the threads that would receive their
/// answer, so the pool gets others meanwhile. Thread-safe.</summary>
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
