namespace NodeGroups.Runtime;

/// <summary>Keeps other nodes' calls away from the application's handlers until the application has started.
/// Thread-safe.</summary>
/// <remarks>A direct call is refused, because its caller can try another member. A gossiped call is never repeated, so
/// it waits here without counting as a running handler.</remarks>
internal sealed class HandlerGate
{
    private readonly Lock _lock = new();
    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Queue<Action> _waiting = new();
    private long _waitingBytes;

    public bool IsOpen => _opened.Task.IsCompleted;

    public Task Opened => _opened.Task;

    /// <summary>Starts a call when the gate opens, or at once if it has opened meanwhile.</summary>
    /// <returns>False if the waiting calls have reached the count limit or the byte budget.</returns>
    public bool TryHold(Action start, int bytes, int limit, long? budget)
    {
        lock (_lock)
        {
            if (!IsOpen)
            {
                if (_waiting.Count >= limit || _waitingBytes >= budget)
                {
                    return false;
                }

                _waiting.Enqueue(start);
                _waitingBytes += bytes;
                return true;
            }
        }

        start();
        return true;
    }

    public void Open()
    {
        Action[] waiting;
        lock (_lock)
        {
            _opened.TrySetResult();
            waiting = [.. _waiting];
            _waiting.Clear();
        }

        Array.ForEach(waiting, static start => start());
    }
}
