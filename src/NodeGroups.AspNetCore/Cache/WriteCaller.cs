namespace NodeGroups.Caching;

/// <summary>The task of a write that waits for the other instances.</summary>
internal sealed class WriteCaller() : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), IWriteCaller
{
    public static Exception CreateException(WriteResult result) => result switch
    {
        WriteResult.NotCaughtUp => new TimeoutException(
            $"The distributed cache has not caught up with the other instances within {CacheLimits.CallerWait.TotalSeconds} s. "
            + "This instance or its network is overloaded."),
        WriteResult.Backlog => new TimeoutException(
            $"No other instance has confirmed a write to the distributed cache within {CacheLimits.BacklogWait.TotalSeconds} s, "
            + "because more is written than they can receive, or this instance is overloaded. The write may still take effect."),
        _ => new InvalidOperationException("The distributed cache has stopped with its node."),
    };

    public void Release(WriteResult result)
    {
        if (result == WriteResult.Confirmed)
        {
            SetResult();
        }
        else
        {
            SetException(CreateException(result));
        }
    }
}
