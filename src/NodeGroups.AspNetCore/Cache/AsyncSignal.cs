namespace NodeGroups.Caching;

/// <summary>
/// An asynchronous event that wakes all current waiters. Callers must guard it with their own lock, and waiters
/// continue outside that lock.
/// </summary>
internal sealed class AsyncSignal
{
    private TaskCompletionSource? _next;

    public Task Next => (_next ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    public void Raise()
    {
        // In this order, an exception cannot leave a completed task behind.
        TaskCompletionSource? raised = _next;
        _next = null;
        raised?.SetResult();
    }
}
