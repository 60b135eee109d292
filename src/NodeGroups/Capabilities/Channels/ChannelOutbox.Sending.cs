using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Channels;

/// <summary>The two ways in which batches leave the queue: the node's loop streams them, or the link sends each in a
/// call.</summary>
internal sealed partial class ChannelOutbox
{
    private TaskCompletionSource? _wakeUp;
    private ITimer? _pollTimer;

    /// <summary>Whether the waiting link has a call in flight, which only a poll may follow.</summary>
    private bool _awaitsOnlyPoll;
    private bool _isStreamingRequested;

    private BatchStream Streamed => field ??= new BatchStream(_queue, time);

    /// <summary>Gets the longest wait for a poll. It counts as the member's lag, so it must be far below the
    /// limit.</summary>
    private TimeSpan PollDelay => TimeSpan.Min(ChannelLimits.PollDelay, lagLimit / 10 ?? TimeSpan.MaxValue);

    /// <summary>Starts or continues to stream after a reply that shows no loss.</summary>
    /// <param name="reply">The reply, which <see cref="Acknowledge"/> has got.</param>
    /// <param name="measuredBytes">The bytes that its call has measured.</param>
    /// <param name="delay">The time that its call took; null if the reply was late.</param>
    public void AllowStreaming(ChannelReply reply, int measuredBytes, TimeSpan? delay)
    {
        lock (_lock)
        {
            if (!Streamed.IsOn && reply.Token == _receiverToken && reply.Expected == _queue.FirstSequence)
            {
                Streamed.Start();
            }

            if (delay is not null)
            {
                Streamed.OnRoundTrip(measuredBytes, delay.Value);
            }
        }

        ContinueStreaming();
    }

    /// <summary>Streams the batches that have waited for a poll or a reply.</summary>
    public void ContinueStreaming()
    {
        ReadScheduling? streaming;
        lock (_lock)
        {
            streaming = TakeStreamingRequest(ReadScheduling.Now);
        }

        Request(streaming);
    }

    public void StopStreaming()
    {
        lock (_lock)
        {
            Streamed.Stop();
        }
    }

    /// <summary>Streams the batches that the window allows. Only the node's loop may call it.</summary>
    /// <param name="to">The member.</param>
    /// <param name="greeting">The link's greeting, which has the other fields.</param>
    /// <param name="machine">Counts the batches.</param>
    /// <param name="effects">Copies the batches.</param>
    public void Stream(in Peer to, ChannelRequest greeting, NodeMachine machine, IEffects effects)
    {
        lock (_lock)
        {
            _isStreamingRequested = false;
            while (Streamed.CanSend)
            {
                _pollTimer ??= time.CreateTimer(OnPollTimer, null, PollDelay, Timeout.InfiniteTimeSpan);
                ChannelBatch batch =
                    new(greeting.Channel, greeting.SenderToken, _receiverToken, Streamed.Next, Streamed.Take());
                machine.Send(to, batch, effects);
            }

            WakeUpLater();
        }
    }

    /// <summary>Waits until <see cref="WriteNext"/> may have a request.</summary>
    public Task WhenReadyAsync(bool onlyPoll)
    {
        lock (_lock)
        {
            _awaitsOnlyPoll = onlyPoll;
            return FindRequest(onlyPoll) is null ? (_wakeUp ??= new TaskCompletionSource()).Task : Task.CompletedTask;
        }
    }

    /// <summary>Writes a poll or the oldest batch, or a goodbye once all batches are acknowledged.</summary>
    /// <param name="goodbye">The link's goodbye, which has the other fields.</param>
    /// <param name="onlyPoll">Whether a call is in flight, which only a poll may follow.</param>
    /// <returns>Null if there is nothing to send.</returns>
    public WrittenRequest? WriteNext(ChannelRequest goodbye, bool onlyPoll)
    {
        lock (_lock)
        {
            ChannelRequest request = goodbye with { ReceiverToken = _receiverToken };
            switch (FindRequest(onlyPoll))
            {
                case ChannelRequestKind.Poll:
                    request = request with { Kind = ChannelRequestKind.Poll, Sequence = Streamed.Next };
                    return new WrittenRequest(request, Streamed.TakeUnpolled());
                case ChannelRequestKind.Batch:
                    request = request with { Kind = ChannelRequestKind.Batch, Sequence = _queue.FirstSequence };
                    return new WrittenRequest(request with { Body = _queue.Seal(request.Sequence) });
                case ChannelRequestKind.Goodbye:
                    return new WrittenRequest(request);
                default:
                    return null;
            }
        }
    }

    private ChannelRequestKind? FindRequest(bool onlyPoll)
    {
        if (_queue.IsEmpty)
        {
            return _isComplete && !onlyPoll ? ChannelRequestKind.Goodbye : null;
        }

        if (!Streamed.IsOn)
        {
            return onlyPoll ? null : ChannelRequestKind.Batch;
        }

        bool isAwaited = _isComplete || _flush is not null || _waiting.Count > 0;
        return Streamed.NeedsPoll(isAwaited) ? ChannelRequestKind.Poll : null;
    }

    /// <param name="inBurst">With <see cref="ReadScheduling.Soon"/>, the messages of a burst share a batch.</param>
    /// <returns>Null if there is nothing to stream, or the node's loop has been requested already.</returns>
    private ReadScheduling? TakeStreamingRequest(ReadScheduling inBurst)
    {
        if (_isStreamingRequested || !Streamed.CanSend)
        {
            return null;
        }

        _isStreamingRequested = true;
        return Streamed.IsBurst ? inBurst : ReadScheduling.Now;
    }

    /// <remarks>It can run the node's loop, so the caller must hold no lock.</remarks>
    private void Request(ReadScheduling? streaming)
    {
        if (streaming is not null)
        {
            requestStreaming(streaming.Value);
        }
    }

    private TaskCompletionSource? TakeWakeUp() => _wakeUp is not null && FindRequest(_awaitsOnlyPoll) is not null
        ? Interlocked.Exchange(ref _wakeUp, null)
        : null;

    /// <summary>Wakes the link on another thread, because this one may run the node's loop or hold the channel's
    /// lock.</summary>
    private void WakeUpLater()
    {
        if (TakeWakeUp() is { } wakeUp)
        {
            ThreadPool.UnsafeQueueUserWorkItem(static waiting => waiting.SetResult(), wakeUp, preferLocal: false);
        }
    }

    private void OnPollTimer(object? state)
    {
        TaskCompletionSource? wakeUp;
        lock (_lock)
        {
            _pollTimer?.Dispose();
            _pollTimer = null;
            Streamed.OnPollDelayOver();
            wakeUp = TakeWakeUp();
        }

        wakeUp?.SetResult();
    }
}
