namespace NodeGroups.Runtime;

/// <summary>Counts the running invocations of either the application's or the library's handlers, so that shutdown can
/// wait for them. Change it only under the lock of <see cref="InvocationTable"/>.</summary>
internal sealed class RunningInvocations
{
    private volatile int _count;
    private volatile bool _isStopping;
    private TaskCompletionSource? _idle;

    public int Count => _count;

    public bool IsStopping => _isStopping;

    public void Add() => _count++;

    public void Remove()
    {
        if (--_count == 0)
        {
            _idle?.SetResult();
            _idle = null;
        }
    }

    /// <returns>A task that completes when none runs.</returns>
    public Task StopAsync()
    {
        _isStopping = true;
        if (_count == 0)
        {
            return Task.CompletedTask;
        }

        _idle ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        return _idle.Task;
    }
}
