namespace NodeGroups.Runtime;

/// <summary>Detects that the node's event loop is stuck, for the liveness health check. Thread-safe.</summary>
/// <param name="post">Posts a marker to the loop, which completes it.</param>
/// <param name="time">The node's clock.</param>
internal sealed class LoopLivenessCheck(Action<TaskCompletionSource> post, TimeProvider time)
{
    /// <summary>How long a marker may wait. A batch of inputs takes milliseconds.</summary>
    private static readonly TimeSpan s_markerTimeout = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private TaskCompletionSource? _marker;
    private long _postedAt;

    /// <summary>Returns false if the marker of an earlier call is overdue. Posts a new marker if none is
    /// pending.</summary>
    public bool IsResponsive()
    {
        TaskCompletionSource marker;
        lock (_lock)
        {
            if (_marker is { Task.IsCompleted: false })
            {
                return time.GetElapsedTime(_postedAt) < s_markerTimeout;
            }

            _marker = marker = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _postedAt = time.GetTimestamp();
        }

        try
        {
            post(marker);
        }
        catch (Exception)
        {
            // The loop would never complete this marker, and would appear stuck forever.
            marker.TrySetResult();
            throw;
        }

        return true;
    }
}
