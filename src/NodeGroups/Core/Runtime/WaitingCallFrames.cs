namespace NodeGroups.Runtime;

/// <summary>Limits the memory of large requests and replies that wait for full send queues, in a process with a small
/// heap. Thread-safe.</summary>
/// <remarks>
/// At the start of a burst, a healthy peer cannot be told from a frozen peer. So any peer may use the whole budget.
/// Beyond the budget, the oldest frames are evicted, because they probably belong to peers that do not read.
/// <para>A burst to one peer must not fail the few calls to another. So a peer loses no frames while it is within its
/// equal part of <see cref="HeapBudget.MinWaitingCallFrames"/>.</para>
/// </remarks>
internal sealed class WaitingCallFrames(HeapBudget heap, Platform platform)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<NodeAddress, Backlog> _backlogs = [];
    private long _bytes;
    private long _arrivals;

    /// <summary>Counts a frame while its send waits, and cancels the oldest sends beyond the limit.</summary>
    /// <param name="to">The frame's receiver.</param>
    /// <param name="bytes">Its size.</param>
    /// <param name="send">Starts the send.</param>
    /// <param name="eviction">Cancels the send. This method disposes it.</param>
    public async ValueTask SendAsync(NodeAddress to, int bytes, Func<ValueTask> send, CancellationTokenSource eviction)
    {
        LinkedListNode<Frame> frame = new(new Frame(to, bytes, Interlocked.Increment(ref _arrivals), eviction));
        try
        {
            ValueTask sending = send();
            if (!sending.IsCompleted)
            {
                Add(frame);
                EvictSurplus();
            }

            await sending.ConfigureAwait(false);
        }
        finally
        {
            if (TryRelease(frame))
            {
                eviction.Dispose();
            }
        }
    }

    private void Add(LinkedListNode<Frame> frame)
    {
        lock (_lock)
        {
            if (!_backlogs.TryGetValue(frame.Value.To, out Backlog? backlog))
            {
                _backlogs.Add(frame.Value.To, backlog = new Backlog());
            }

            backlog.Frames.AddLast(frame);
            backlog.Bytes += frame.Value.Bytes;
            _bytes += frame.Value.Bytes;
        }
    }

    private void EvictSurplus()
    {
        long minimum = heap.MinWaitingCallFrames;
        if (Volatile.Read(ref _bytes) <= minimum)
        {
            return;
        }

        // Not under the lock, because an application's transport may take its own lock when a send is cancelled.
        long limit = heap.IsNearlyFull(platform.LiveHeapBytes) ? minimum : heap.WaitingCallFrames!.Value;
        while (TakeSurplus(limit, minimum) is { } oldest)
        {
            using (oldest)
            {
                oldest.Cancel();
            }
        }
    }

    private CancellationTokenSource? TakeSurplus(long limit, long minimum)
    {
        lock (_lock)
        {
            LinkedListNode<Frame>? oldest = _bytes <= limit ? null : _backlogs.Values
                .Where(backlog => backlog.Frames.Count > 1 && backlog.Bytes * _backlogs.Count > minimum)
                .MinBy(static backlog => backlog.Frames.First!.Value.Arrival)?.Frames.First;
            if (oldest is null)
            {
                return null;
            }

            oldest.Value.IsEvicted = true;
            Remove(oldest);
            return oldest.Value.Source;
        }
    }

    /// <returns>False if the frame was evicted. The eviction disposes its token source.</returns>
    private bool TryRelease(LinkedListNode<Frame> frame)
    {
        lock (_lock)
        {
            if (frame.List is not null)
            {
                Remove(frame);
            }

            return !frame.Value.IsEvicted;
        }
    }

    private void Remove(LinkedListNode<Frame> frame)
    {
        Backlog backlog = _backlogs[frame.Value.To];
        backlog.Frames.Remove(frame);
        backlog.Bytes -= frame.Value.Bytes;
        _bytes -= frame.Value.Bytes;
        if (backlog.Frames.Count == 0)
        {
            _backlogs.Remove(frame.Value.To);
        }
    }

    private sealed record Frame(NodeAddress To, int Bytes, long Arrival, CancellationTokenSource Source)
    {
        public bool IsEvicted { get; set; }
    }

    private sealed class Backlog
    {
        public LinkedList<Frame> Frames { get; } = [];

        public long Bytes { get; set; }
    }
}
