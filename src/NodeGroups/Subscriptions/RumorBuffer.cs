using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>The rumors that wait for the readers of a subscription; beyond a limit the oldest are dropped.
/// Thread-safe.</summary>
/// <remarks>A run waits in one pooled array, which no reader ever sees: each gets a copy of its payload.</remarks>
/// <param name="limit">The most rumors.</param>
/// <param name="bytesLimit">The most bytes of payloads. A single larger one is kept.</param>
internal sealed class RumorBuffer(int limit, long bytesLimit)
{
    private readonly Lock _lock = new();
    private readonly Queue<Part> _later = new();
    private Part _first;
    private TaskCompletionSource? _arrival;
    private int _count;
    private long _bytes;
    private long _dropped;
    private bool _hasEnded;

    public int Count => Volatile.Read(ref _count);

    public long Bytes => Volatile.Read(ref _bytes);

    public long Dropped => Volatile.Read(ref _dropped);

    /// <summary>Adds a rumor.</summary>
    /// <returns>The number of rumors dropped for it.</returns>
    public int Add(RumorMessage rumor) => Add(new Part { First = rumor, Left = 1 }, rumor.Payload.Length);

    /// <summary>Adds a copy of a run.</summary>
    /// <returns>The number of rumors dropped for it.</returns>
    public int Add(RumorRun run)
    {
        byte[] payloads = BufferPool.Shared.Rent(run.Payloads.Length);
        run.Payloads.CopyTo(payloads);
        return Add(
            new Part { First = run.First, Payloads = payloads, Left = run.Count },
            run.Payloads.Length - (run.Count * RumorRun.LengthBytes));
    }

    /// <summary>Takes the oldest rumor, if there is one.</summary>
    /// <param name="room">Room for its payload; null if the reader keeps the payload.</param>
    /// <param name="rumor">The rumor.</param>
    public bool TryTake(PayloadBuffer? room, out BufferedRumor rumor)
    {
        lock (_lock)
        {
            if (_count == 0)
            {
                rumor = default;
                return false;
            }

            ReadOnlySpan<byte> next = _first.Next;
            ReadOnlyMemory<byte> payload = _first.Payloads is null ? _first.First.Payload
                : room is null ? next.ToArray()
                : room.Copy(next);
            rumor = new BufferedRumor(_first.First, _first.Taken, payload);
            RemoveOldest(next.Length);
            return true;
        }
    }

    /// <summary>Returns a task that completes when there may be a rumor; null if there will be none.</summary>
    public Task? WhenFilled()
    {
        lock (_lock)
        {
            return _count > 0 ? Task.CompletedTask
                : _hasEnded ? null
                : (_arrival ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    /// <summary>Takes no more rumors.</summary>
    /// <param name="discards">Whether to remove those that wait.</param>
    public void End(bool discards)
    {
        TaskCompletionSource? arrival;
        lock (_lock)
        {
            (_hasEnded, arrival, _arrival) = (true, _arrival, null);
            while (discards && _count > 0)
            {
                RemoveOldest(_first.Next.Length);
            }
        }

        arrival?.SetResult();
    }

    private int Add(in Part part, int bytes)
    {
        TaskCompletionSource? arrival;
        int dropped = 0;
        lock (_lock)
        {
            if (_hasEnded)
            {
                return 0;
            }

            _later.Enqueue(part);
            _first = _count == 0 ? _later.Dequeue() : _first;
            _count += part.Left;
            _bytes += bytes;
            for (; _count > limit || (_bytes > bytesLimit && _count > 1); dropped++)
            {
                RemoveOldest(_first.Next.Length);
            }

            _dropped += dropped;
            (arrival, _arrival) = (_arrival, null);
        }

        arrival?.SetResult();
        return dropped;
    }

    private void RemoveOldest(int bytes)
    {
        _count--;
        _bytes -= bytes;
        _first.Taken++;
        _first.Offset += RumorRun.LengthBytes + bytes;
        if (--_first.Left > 0)
        {
            return;
        }

        if (_first.Payloads is { } payloads)
        {
            BufferPool.Shared.Return(payloads);
        }

        _later.TryDequeue(out _first);
    }

    /// <summary>A single rumor, or with <see cref="Payloads"/> a run.</summary>
    private struct Part
    {
        public RumorMessage First;
        public byte[]? Payloads;
        public int Offset;
        public int Taken;
        public int Left;

        /// <summary>Gets the next payload.</summary>
        public readonly ReadOnlySpan<byte> Next
        {
            get
            {
                ReadOnlySpan<byte> rest = Payloads.AsSpan(Offset);
                return Payloads is null ? First.Payload.Span : RumorRun.Cut(ref rest);
            }
        }
    }
}
