namespace NodeGroups.Channels;

/// <summary>A call of a <see cref="ChannelLink"/> that is in flight.</summary>
/// <param name="Request">The request, without its body.</param>
/// <param name="MeasuredBytes">The bytes by which the call's delay changes the window.</param>
/// <param name="SentAt">The timestamp of its start.</param>
/// <param name="Timeout">The time after which the call ends by itself.</param>
/// <param name="Reply">The reply; null if there is none.</param>
internal readonly record struct LinkCall(
    ChannelRequest Request, int MeasuredBytes, long SentAt, TimeSpan Timeout, Task<ChannelReply?> Reply);

/// <summary>The calls in flight on a channel to one member. Only the loop of its <see cref="ChannelLink"/> may use
/// it.</summary>
/// <remarks>The link waits only a second for each reply, so that it notices a stall. A member that always takes longer
/// would then get nothing. So after a missed reply, calls stay open, and a late reply answers the next
/// greeting.</remarks>
internal sealed class LinkCalls(TimeProvider time)
{
    private readonly Queue<LinkCall> _calls = new();
    private Task<ChannelReply?>? _oldestReply;
    private Task<ChannelReply?>? _latestReply;

    /// <summary>Gets the first late reply to the latest batch or poll, or to a later greeting; null if none is overdue.
    /// The reply to an earlier request would report batches as missing that are on their way.</summary>
    private TaskCompletionSource<ChannelReply?>? _lateReply;

    public int Count => _calls.Count;

    /// <summary>Gets whether the last call that has ended got no reply of its own in time.</summary>
    public bool HasMissedReply { get; private set; }

    /// <summary>Gets the reply to the oldest call; null if none arrives within one call's timeout.</summary>
    public Task<ChannelReply?> OldestReply => _oldestReply ??=
        _calls.Peek().Timeout > ChannelLimits.CallTimeout ? LimitAsync(_calls.Peek().Reply) : _calls.Peek().Reply;

    /// <summary>Returns the timeout of the next call. That of a poll allows for the batches ahead of it.</summary>
    public TimeSpan FindTimeout(ChannelRequestKind kind) => (kind, HasMissedReply) switch
    {
        (_, true) => ChannelLimits.LateReplyTimeout,
        (ChannelRequestKind.Poll, false) => ChannelLimits.StallTimeout * (Count + 1),
        _ => ChannelLimits.CallTimeout,
    };

    public void Add(LinkCall call)
    {
        _calls.Enqueue(call);
        _latestReply = call.Reply;
        _lateReply = call.Request.Kind == ChannelRequestKind.Greeting ? _lateReply : null;
    }

    /// <summary>Removes the oldest call, which has ended.</summary>
    public LinkCall RemoveOldest(bool wasAnswered)
    {
        LinkCall call = _calls.Dequeue();
        HasMissedReply = !wasAnswered || call.Reply is not { IsCompletedSuccessfully: true, Result: not null };
        if (wasAnswered)
        {
            _lateReply = null;
        }
        else
        {
            _lateReply ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
            _ = AwaitLateAsync(_latestReply!, _lateReply);
        }

        _oldestReply = null;
        return call;
    }

    /// <summary>Abandons the calls, which end by themselves.</summary>
    public void Clear()
    {
        _calls.Clear();
        _oldestReply = null;
    }

    /// <remarks>Only a late reply from an open channel counts. A member that replied without having the channel may
    /// have opened it since.</remarks>
    private static async Task AwaitLateAsync(Task<ChannelReply?> reply, TaskCompletionSource<ChannelReply?> late)
    {
        await ((Task)reply).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (reply is { IsCompletedSuccessfully: true, Result: { Status: ChannelReplyStatus.Open, Token: > 0 } open })
        {
            late.TrySetResult(open);
        }
    }

    private async Task<ChannelReply?> LimitAsync(Task<ChannelReply?> own)
    {
        Task<ChannelReply?> reply = _lateReply is null ? own : Task.WhenAny(own, _lateReply.Task).Unwrap();
        await ((Task)reply).WaitAsync(ChannelLimits.CallTimeout, time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return reply.IsCompleted ? await reply.ConfigureAwait(false) : null;
    }
}
