using System.Runtime.CompilerServices;

namespace NodeGroups.Runtime;

/// <summary>Awaited after an operation that ends at once, it lets the thread pool run what waits, every now and then.
/// A loop of such operations would otherwise keep its thread for ever, and a few of them would stop the node.</summary>
internal readonly struct ThreadTurn : ICriticalNotifyCompletion
{
    private const int Operations = 1024;

    [ThreadStatic]
    private static int s_operations;

    /// <summary>Gets whether this thread may go on.</summary>
    public bool IsCompleted =>
        ++s_operations % Operations != 0
        || !Thread.CurrentThread.IsThreadPoolThread || ThreadPool.PendingWorkItemCount == 0;

    public ThreadTurn GetAwaiter() => this;

    public void GetResult()
    {
    }

    public void OnCompleted(Action continuation) => UnsafeOnCompleted(continuation);

    public void UnsafeOnCompleted(Action continuation) =>
        ThreadPool.UnsafeQueueUserWorkItem(static next => next(), continuation, preferLocal: false);
}
