using System.Runtime.CompilerServices;

namespace NodeGroups.Transport;

/// <summary>An awaitable that runs a work item on the current thread while a task is awaited. A connection uses it to
/// process received frames while another thread continues reading. The awaiting code always continues on another pool
/// thread, even if the task has completed, so the item may block.</summary>
internal readonly struct RunInline<T>(IThreadPoolWorkItem work, ValueTask<T> awaited) : ICriticalNotifyCompletion
{
    private readonly ConfiguredValueTaskAwaitable<T>.ConfiguredValueTaskAwaiter _awaiter = awaited.ConfigureAwait(false).GetAwaiter();

    public bool IsCompleted => false;

    public RunInline<T> GetAwaiter() => this;

    public T GetResult() => _awaiter.GetResult();

    public void OnCompleted(Action continuation) => UnsafeOnCompleted(continuation);

    public void UnsafeOnCompleted(Action continuation)
    {
        _awaiter.UnsafeOnCompleted(continuation);
        work.Execute();
    }
}
