namespace NodeGroups.Caching;

/// <summary>Wakes all who wait for an event. Its owner's lock guards it, and they continue outside of that.</summary>
internal sealed class Signal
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
