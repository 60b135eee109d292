namespace NodeGroups.Channels;

/// <summary>Decides when the batches of a <see cref="BatchQueue"/> are <em>streamed</em>, which means sent without a
/// call for each, and when a call <em>polls</em> for their acknowledgement. Not thread-safe.</summary>
internal sealed class BatchStream(BatchQueue queue, TimeProvider time)
{
    /// <summary>A message that follows a batch sooner is part of a burst.</summary>
    private static readonly TimeSpan s_burstInterval = TimeSpan.FromMicroseconds(50);

    private readonly StreamWindow _window = new();

    /// <summary>The sizes of the unacknowledged batches.</summary>
    private readonly Queue<int> _sizes = new(0);
    private ulong? _next;
    private long _sentAt;
    private long _acknowledgedAt;
    private int _bytes;
    private int _unpolledBatches;
    private int _unpolledBytes;
    private bool _isPollDue;

    /// <summary>Gets whether batches are streamed. Only a call can skip a batch's number, or send the batches before a
    /// pending gap.</summary>
    public bool IsOn =>
        _next > queue.FirstSequence || (_next == queue.FirstSequence && (queue.IsEmpty || queue.CanStream(Next)));

    /// <summary>Gets the number of the next batch to stream.</summary>
    public ulong Next => _next ?? 0;

    public bool CanSend => IsOn && _bytes < _window.Bytes && _sizes.Count < ChannelLimits.StreamedBatches
        && !MustPoll && queue.CanStream(Next);

    public bool IsBurst => time.GetElapsedTime(_sentAt) < s_burstInterval;

    private bool MustPoll => _unpolledBytes >= _window.PollBytes;

    private bool IsBusy => MustPoll || 2 * _unpolledBatches >= ChannelLimits.StreamedBatches;

    /// <param name="isAwaited">Whether somebody waits until the queue is empty.</param>
    public bool NeedsPoll(bool isAwaited) =>
        _unpolledBatches > 0 && (IsBusy || _isPollDue || (isAwaited && !queue.CanStream(Next)));

    /// <summary>Starts with the oldest batch. A backlog is polled at once, so that its reply ends a stall.</summary>
    public void Start()
    {
        Stop();
        (_next, _isPollDue) = (queue.FirstSequence, !queue.IsEmpty);
    }

    public void Stop()
    {
        _window.Shrink();
        _sizes.Clear();
        (_next, _bytes) = (null, 0);
        TakeUnpolled();
    }

    /// <summary>Closes the next batch for further messages, and counts it as sent.</summary>
    /// <returns>Its bytes, which are valid until it is removed from the queue.</returns>
    public ReadOnlyMemory<byte> Take()
    {
        // The link may have narrowed while it was idle.
        _sentAt = time.GetTimestamp();
        if (_sizes.Count == 0 && time.GetElapsedTime(_acknowledgedAt, _sentAt) >= ChannelLimits.PollDelay)
        {
            _window.Shrink();
        }

        ReadOnlyMemory<byte> body = queue.Seal(Next);
        _sizes.Enqueue(body.Length);
        _next++;
        _bytes += body.Length;
        _unpolledBatches++;
        _unpolledBytes += body.Length;
        return body;
    }

    /// <summary>Records a poll.</summary>
    /// <returns>The bytes that it measures. An underused window says nothing about the link's capacity.</returns>
    public int TakeUnpolled()
    {
        int measured = IsBusy ? _unpolledBytes : 0;
        (_unpolledBatches, _unpolledBytes, _isPollDue) = (0, 0, false);
        return measured;
    }

    public void OnPollDelayOver() => _isPollDue |= _unpolledBatches > 0;

    public void OnRoundTrip(int measuredBytes, TimeSpan delay) => _window.OnReply(measuredBytes, delay);

    /// <summary>Forgets the batches that have left the queue.</summary>
    public void OnAcknowledged()
    {
        _acknowledgedAt = time.GetTimestamp();
        while (_next >= queue.FirstSequence && (ulong)_sizes.Count > Next - queue.FirstSequence)
        {
            _bytes -= _sizes.Dequeue();
        }

        if (_sizes.Count == 0)
        {
            TakeUnpolled();
        }
    }
}
