namespace NodeGroups.Runtime;

/// <summary>Finds out whether the node's loop still processes its inputs. Thread-safe.</summary>
/// <param name="post">Posts a marker to the loop, which completes it.</param>
/// <param name="time">The node's clock.</param>
internal sealed class LoopCheck(Action<TaskCompletionSource> post, TimeProvider time)
{
    /// <summary>How long a marker may wait. A batch of inputs takes milliseconds.</summary>
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private TaskCompletionSource? _marker;
    private long _postedAt;

    /// <summary>Returns whether the loop has processed the marker of an earlier call, or may still do so in
    /// time.</summary>
    public bool IsAnswering()
    {
        TaskCompletionSource marker;
        lock (_lock)
        {
            if (_marker is { Task.IsCompleted: false })
            {
                return time.GetElapsedTime(_postedAt) < s_limit;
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
            // The loop would never complete this marker, and so seem to stand still for good.
            marker.TrySetResult();
            throw;
        }

        return true;
    }
}
