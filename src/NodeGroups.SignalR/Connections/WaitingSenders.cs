namespace NodeGroups.SignalR;

/// <summary>
/// Lets senders wait until their messages are written to a SignalR connection, unless the client has stopped reading.
/// Thread-safe.
/// </summary>
internal sealed class WaitingSenders(TimeProvider time)
{
    /// <summary>
    /// A last resort. Normally, SignalR's <c>TransportSendTimeout</c> disconnects a client that does not read.
    /// </summary>
    private static readonly TimeSpan s_stallTimeout = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();
    private readonly Queue<(long Number, TaskCompletionSource Written)> _senders = [];
    private ITimer? _stallTimer;
    private volatile bool _isStalled;

    /// <summary>Gets whether senders no longer wait for the client.</summary>
    public bool IsStalled => _isStalled;

    /// <summary>Waits until a number of messages have been written.</summary>
    public Task WaitAsync(long number)
    {
        lock (_lock)
        {
            if (_isStalled)
            {
                return Task.CompletedTask;
            }

            TaskCompletionSource written = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _senders.Enqueue((number, written));
            _stallTimer ??= time.CreateTimer(_ => StopWaiting(), null, s_stallTimeout, Timeout.InfiniteTimeSpan);
            return written.Task;
        }
    }

    public void OnWritten(long count)
    {
        lock (_lock)
        {
            _isStalled = false;
            Release(count);
        }
    }

    /// <summary>Releases all senders. New senders do not wait until another message has been written.</summary>
    public void StopWaiting()
    {
        lock (_lock)
        {
            _isStalled = true;
            Release(long.MaxValue);
        }
    }

    private void Release(long count)
    {
        while (_senders.TryPeek(out (long Number, TaskCompletionSource Written) sender) && sender.Number <= count)
        {
            _senders.Dequeue().Written.SetResult();
        }

        if (_senders.Count > 0)
        {
            _stallTimer?.Change(s_stallTimeout, Timeout.InfiniteTimeSpan);
        }
        else
        {
            _stallTimer?.Dispose();
            _stallTimer = null;
        }
    }
}
