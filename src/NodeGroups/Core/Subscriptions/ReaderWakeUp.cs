using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>Continues the readers that wait for a rumor. Not thread-safe.</summary>
/// <remarks>The first one may run on the thread that has received the rumor, once that is free. Further ones get threads of
/// their own, because the first may block.</remarks>
internal sealed class ReaderWakeUp : IThreadPoolWorkItem
{
    private readonly TaskCompletionSource _first = new();
    private TaskCompletionSource? _others;
    private bool _hasFirst;

    /// <summary>Returns the task for a further reader.</summary>
    public Task AddReader()
    {
        if (_hasFirst)
        {
            return (_others ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }

        _hasFirst = true;
        return _first.Task;
    }

    /// <summary>Wakes all readers, but runs none within this call.</summary>
    public void Start()
    {
        _others?.SetResult();
        ThreadLease.Run(this);
    }

    void IThreadPoolWorkItem.Execute() => _first.SetResult();
}
