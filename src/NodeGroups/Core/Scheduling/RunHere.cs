using System.Runtime.CompilerServices;

namespace NodeGroups.Transport;

/// <summary>Runs an item on this thread when awaited. The awaiting code continues on another thread of the
/// pool.</summary>
internal readonly struct RunHere(IThreadPoolWorkItem work) : ICriticalNotifyCompletion
{
    public bool IsCompleted => false;

    public RunHere GetAwaiter() => this;

    public void GetResult()
    {
    }

    public void OnCompleted(Action continuation) => UnsafeOnCompleted(continuation);

    public void UnsafeOnCompleted(Action continuation)
    {
        ThreadPool.UnsafeQueueUserWorkItem(static next => next(), continuation, preferLocal: false);
        work.Execute();
    }
}
