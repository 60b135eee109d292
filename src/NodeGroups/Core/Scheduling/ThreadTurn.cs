using System.Runtime.CompilerServices;

namespace NodeGroups.Runtime;

/// <summary>When awaited, it lets the thread pool run what waits. A loop of operations that end at once would otherwise
/// keep its thread for ever, and a few of them would stop the node.</summary>
internal readonly struct ThreadTurn : ICriticalNotifyCompletion
{
    private const int Operations = 1024;

    public bool IsCompleted => false;

    /// <summary>Counts an operation, and returns whether others should have their turn.</summary>
    /// <param name="operations">The count of one node. Threads may overwrite each other's steps, which only moves a
    /// turn.</param>
    public static bool IsDue(ref int operations) =>
        ++operations % Operations == 0
        && Thread.CurrentThread.IsThreadPoolThread && ThreadPool.PendingWorkItemCount > 0;

    public ThreadTurn GetAwaiter() => this;

    public void GetResult()
    {
    }

    public void OnCompleted(Action continuation) => UnsafeOnCompleted(continuation);

    public void UnsafeOnCompleted(Action continuation) =>
        ThreadPool.UnsafeQueueUserWorkItem(static next => next(), continuation, preferLocal: false);
}
