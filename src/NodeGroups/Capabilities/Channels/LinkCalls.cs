using NodeGroups.Protocol;

namespace NodeGroups.Channels;

/// <summary>The calls of a link that are under way, and whether a further batch may follow them. For the link's loop
/// alone.</summary>
internal sealed class LinkCalls(TimeProvider time)
{
    /// <summary>A round trip has room for one batch that is not full in each such time. On a short one, it is cheaper
    /// to let messages gather until the answer comes.</summary>
    private static readonly TimeSpan s_gatherTime = TimeSpan.FromMilliseconds(4);

    /// <summary>The same for full batches. More would gain little, and probes wait behind them if the link slows
    /// down.</summary>
    private static readonly TimeSpan s_fullBatchTime = TimeSpan.FromMilliseconds(1);

    private readonly Queue<Call> _calls = new();

    /// <summary>It starts below the size of a full batch, which is therefore alone on an unknown link.</summary>
    private readonly DelayWindow _window =
        new(ChannelLimits.BatchBytes / 2, ChannelLimits.BatchBytes / 2, ChannelLimits.PacingBytes);

    private ChannelRequest? _latest;
    private Task<ChannelReply?>? _oldestReply;
    private int _bytes;

    public int Count => _calls.Count;

    /// <summary>Gets or sets whether the member takes <see cref="ChannelRequestKind.FollowingBatch"/>.</summary>
    public bool AllowsFollowing { get; set; }

    /// <summary>Gets the time-out of the next call, which has to wait for those before it.</summary>
    public TimeSpan NextTimeout => Count == 0 ? ChannelLimits.Call : ChannelLimits.Stall * (Count + 1);

    /// <summary>Gets the reply to the oldest call; null if none comes in the time of one call.</summary>
    public Task<ChannelReply?> OldestReply => _oldestReply ??=
        _calls.Peek().Request.Kind == ChannelRequestKind.FollowingBatch
            ? LimitAsync(_calls.Peek().Reply)
            : _calls.Peek().Reply;

    /// <summary>Gets the batch that may be sent behind the calls; null for none.</summary>
    public FollowingBatch? Following =>
        AllowsFollowing && _latest is { IsBatch: true } && Count is > 0 and < ChannelLimits.BatchesUnderway
        && _bytes < _window.Bytes && _window.RoundTrip >= Count * s_fullBatchTime
            ? new(_latest.ReceiverToken, _latest.Sequence + 1, MustBeFull: _window.RoundTrip < Count * s_gatherTime)
            : null;

    public void Add(ChannelRequest request, int bytes, Task<ChannelReply?> reply)
    {
        _calls.Enqueue(new Call(request, bytes, time.GetTimestamp(), reply));
        _latest = request;
        _bytes += bytes;
    }

    /// <summary>Removes the oldest call, which has ended.</summary>
    /// <returns>Its request.</returns>
    public ChannelRequest RemoveOldest(bool wasAnswered)
    {
        Call call = _calls.Dequeue();
        if (wasAnswered)
        {
            // A window that is not used says nothing about what the link can carry.
            _window.OnAnswer(2 * _bytes >= _window.Bytes ? call.Bytes : 0, time.GetElapsedTime(call.SentAt));
        }

        _bytes -= call.Bytes;
        _oldestReply = null;
        return call.Request;
    }

    /// <summary>Abandons the calls, which end by themselves, and forgets what the link has carried.</summary>
    public void Reset()
    {
        _calls.Clear();
        _oldestReply = null;
        _window.Shrink();
        _bytes = 0;
    }

    private async Task<ChannelReply?> LimitAsync(Task<ChannelReply?> reply)
    {
        await ((Task)reply).WaitAsync(ChannelLimits.Call, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return reply.IsCompleted ? await reply.ConfigureAwait(false) : null;
    }

    private readonly record struct Call(ChannelRequest Request, int Bytes, long SentAt, Task<ChannelReply?> Reply);
}

/// <summary>The batch that may be sent before the earlier ones are confirmed.</summary>
/// <param name="ReceiverToken">The end to which those were sent.</param>
/// <param name="Sequence">Its number.</param>
/// <param name="MustBeFull">Whether it waits until it takes no more messages.</param>
internal readonly record struct FollowingBatch(ulong ReceiverToken, ulong Sequence, bool MustBeFull);
