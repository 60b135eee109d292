namespace NodeGroups.Caching;

/// <summary>
/// The task of a write to the distributed cache. It completes when the write need not wait for further
/// acknowledgements, and fails on a timeout or at shutdown.
/// </summary>
internal sealed class WriteWaiter() : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), IWriteWaiter
{
    public static Exception CreateException(WriteResult result) => result switch
    {
        WriteResult.NotCaughtUp => new TimeoutException(
            "The distributed cache did not catch up with the other instances within "
            + $"{CacheLimits.CatchUpTimeout.TotalSeconds} s. This instance or its network is overloaded."),
        WriteResult.Backlog => new TimeoutException(
            "No other instance acknowledged a write to the distributed cache within "
            + $"{CacheLimits.BacklogTimeout.TotalSeconds} s. Either the application writes faster than the other "
            + "instances can receive, or this instance is overloaded. The write may still take effect."),
        _ => new InvalidOperationException("The distributed cache is unavailable, because its node has stopped."),
    };

    public void Release(WriteResult result)
    {
        if (result == WriteResult.Acknowledged)
        {
            SetResult();
        }
        else
        {
            SetException(CreateException(result));
        }
    }
}
