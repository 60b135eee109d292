namespace NodeGroups.Runtime;

/// <summary>Keeps the large requests and replies that wait for any peer within their share of a small heap. Thread-safe.</summary>
/// <remarks>At the start of a burst, nothing tells a peer that reads from one that has frozen. So any peer may use the
/// whole share, and beyond it the oldest frames are pushed out. Those belong to the peers that do not read.</remarks>
internal sealed class WaitingCallFrames(HeapBudget heap)
{
    private readonly Lock _lock = new();
    private readonly LinkedList<Entry> _entries = [];
    private long _bytes;

    /// <summary>Counts a frame while its send waits, and cancels the oldest sends beyond the limit.</summary>
    /// <param name="send">Starts the send.</param>
    /// <param name="bytes">The size of its frame.</param>
    /// <param name="pushedOut">Cancels the send. This method disposes it.</param>
    public async ValueTask SendAsync(Func<ValueTask> send, int bytes, CancellationTokenSource pushedOut)
    {
        LinkedListNode<Entry> entry = new(new Entry(bytes, pushedOut));
        try
        {
            ValueTask sending = send();
            if (!sending.IsCompleted)
            {
                Add(entry);
            }

            await sending.ConfigureAwait(false);
        }
        finally
        {
            if (TryRelease(entry))
            {
                pushedOut.Dispose();
            }
        }
    }

    private void Add(LinkedListNode<Entry> entry)
    {
        lock (_lock)
        {
            _entries.AddLast(entry);
            _bytes += entry.Value.Bytes;
        }

        // Not under the lock, because an application's transport may take its own lock when a send is cancelled.
        while (TakeSurplus() is { } oldest)
        {
            using (oldest)
            {
                oldest.Cancel();
            }
        }
    }

    private CancellationTokenSource? TakeSurplus()
    {
        lock (_lock)
        {
            if (_bytes <= heap.WaitingCallFrames || _entries.Count < 2)
            {
                return null;
            }

            Entry oldest = _entries.First!.Value;
            oldest.IsPushedOut = true;
            _entries.RemoveFirst();
            _bytes -= oldest.Bytes;
            return oldest.Source;
        }
    }

    /// <returns>False if the frame was pushed out, which disposes its source.</returns>
    private bool TryRelease(LinkedListNode<Entry> entry)
    {
        lock (_lock)
        {
            if (entry.List is not null)
            {
                _entries.Remove(entry);
                _bytes -= entry.Value.Bytes;
            }

            return !entry.Value.IsPushedOut;
        }
    }

    private sealed record Entry(int Bytes, CancellationTokenSource Source)
    {
        public bool IsPushedOut { get; set; }
    }
}
