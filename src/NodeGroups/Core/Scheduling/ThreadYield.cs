using System.Runtime.CompilerServices;

namespace NodeGroups.Runtime;

/// <summary>An awaitable that yields the current thread to other work in the thread pool. A loop of publications that
/// complete synchronously would otherwise keep its thread forever, and a few such loops would starve the
/// node.</summary>
internal readonly struct ThreadYield : ICriticalNotifyCompletion
{
    private const int Operations = 1024;

    public bool IsCompleted => false;

    /// <summary>Counts an operation, and returns whether the caller should yield.</summary>
    /// <param name="operations">The node's counter. A lost update from a concurrent thread only shifts the next
    /// yield.</param>
    public static bool IsDue(ref int operations) =>
        ++operations % Operations == 0
        && Thread.CurrentThread.IsThreadPoolThread && ThreadPool.PendingWorkItemCount > 0;

    public ThreadYield GetAwaiter() => this;

    public void GetResult()
    {
    }

    public void OnCompleted(Action continuation) => UnsafeOnCompleted(continuation);

    public void UnsafeOnCompleted(Action continuation) =>
        ThreadPool.UnsafeQueueUserWorkItem(static next => next(), continuation, preferLocal: false);
}
