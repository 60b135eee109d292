namespace NodeGroups.Trials;

/// <summary>Keeps one node of an upgrade sick for a while.</summary>
internal sealed class Throttle
{
    private TaskCompletionSource _over = new();
    private Task _throttling = Task.CompletedTask;

    public void Begin(UpgradeNode node)
    {
        _over = new TaskCompletionSource();
        _throttling = node.ThrottleAsync(until: _over.Task);
    }

    /// <summary>Lets the node run freely again, if one is throttled.</summary>
    public Task EndAsync()
    {
        _over.TrySetResult();
        return _throttling;
    }
}
