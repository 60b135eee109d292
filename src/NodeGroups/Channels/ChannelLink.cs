using System.Text;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Channels;

/// <summary>Learns from the answers that a link gets.</summary>
internal interface ILinkOwner
{
    /// <summary>Records that the other end is open.</summary>
    void OnMet(ChannelLink link, ulong token);

    /// <summary>Records that the member has no channel, unless it has been met since that request.</summary>
    void OnClosed(ChannelLink link, ulong token);
}

/// <summary>This node's end of a channel to one member. It sends one batch at a time, until that is
/// confirmed.</summary>
/// <remarks>After a failed call it greets the member, and repeats the batch only if the answer says that it is missing.
/// So a slow or cut connection does not fill with copies.</remarks>
internal sealed class ChannelLink
{
    private static readonly TimeSpan s_shortestPause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan s_longestPause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_overflowInterval = TimeSpan.FromSeconds(5);

    private readonly NodeContext _context;
    private readonly ILinkOwner _owner;
    private readonly ChannelReport _report;
    private readonly ChannelRequest _greeting;
    private readonly int _requestBytes;
    private readonly TaskCompletionSource<NodeId[]> _greeted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The member's last report of progress.</summary>
    private (ulong Token, ulong Progress) _reported;

    /// <summary>The timestamp of the first call since the member has made progress; null if there was none.</summary>
    private long? _waitingSince;
    private long _overflowReportedAt;
    private bool _wasLeftBehind;

    public ChannelLink(
        NodeContext context,
        NodeChannelOptions options,
        ILinkOwner owner,
        ChannelReport report,
        Member member,
        ulong token)
    {
        (_context, _owner, _report) = (context, owner, report);
        _greeting = new ChannelRequest(
            report.Channel, ChannelRequestKind.Greeting, token, 0, 0, Encoding.ASCII.GetBytes(context.Name));
        _requestBytes = Math.Min(ChannelLimits.BatchBytes, context.Runtime.PayloadLimit);
        Inbox = new ChannelInbox(token, member, report);
        Outbox = new ChannelOutbox(
            _requestBytes - ChannelMethods.HeaderBytes, options.LagLimit, context.Options.TimeProvider);
    }

    public ChannelInbox Inbox { get; }

    public ChannelOutbox Outbox { get; }

    public Member Member => Inbox.Member;

    /// <summary>Gets or sets whether the member was declared dead, so that no sender waits for it.</summary>
    public bool HasFailed { get; set; }

    /// <summary>Gets a task that completes when the member knows this end, or the link has ended. It has the
    /// <see cref="ChannelReply.NewMembers"/> of the member's answer.</summary>
    public Task<NodeId[]> Greeted => _greeted.Task;

    /// <summary>Gets a task that completes after the goodbye, or when the link is ended.</summary>
    public Task Ended => _ended.Task;

    public void Start() => _ = Background.Run(RunAsync);

    /// <summary>Stops sending.</summary>
    /// <returns>The number of messages that were not confirmed.</returns>
    public int End()
    {
        _ended.TrySetResult();
        _greeted.TrySetResult([]);
        return Outbox.Discard();
    }

    private async Task RunAsync()
    {
        TimeSpan pause = s_shortestPause;
        bool mustGreet = true;
        while (!Ended.IsCompleted)
        {
            if (!mustGreet)
            {
                await Outbox.WhenReadyAsync().ConfigureAwait(false);
            }

            byte[] buffer = BufferPool.Shared.Rent(_requestBytes);
            if (Ended.IsCompleted || WriteNext(mustGreet, buffer) is not (ChannelRequest request, int bytes))
            {
                BufferPool.Shared.Return(buffer);
                continue;
            }

            _waitingSince ??= _context.Options.TimeProvider.GetTimestamp();
            ChannelReply? reply;
            try
            {
                OutgoingCall call = new(
                    Member.ToPeer(), default, ChannelMethods.Send.Name, buffer.AsMemory(0, bytes), ChannelLimits.Call);
                reply = Read(await _context.Caller.CallAsync(call, CancellationToken.None).ConfigureAwait(false));
                BufferPool.Shared.Return(buffer);
            }
            catch (ObjectDisposedException)
            {
                // The node was aborted, and its loop may still read the buffer.
                break;
            }

            if (request.Kind == ChannelRequestKind.Goodbye || (reply is null && Outbox.IsDone))
            {
                // A member that misses the goodbye learns of it with its next request.
                break;
            }

            mustGreet = !Take(request, reply);
            if (mustGreet)
            {
                await Ended.WaitAsync(pause, _context.Options.TimeProvider)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            pause = !mustGreet ? s_shortestPause : 2 * pause < s_longestPause ? 2 * pause : s_longestPause;
        }

        _ended.TrySetResult();
        _greeted.TrySetResult([]);
        _report.OnDropped(Member, Outbox.TakeOverflow());
    }

    /// <returns>The member's reply; null if there is none.</returns>
    private static ChannelReply? Read(in RawReply raw) => raw.Result switch
    {
        CallResult.Replied when ChannelMethods.Send.ReplyFormat.TryRead(raw.Payload, out ChannelReply? reply) => reply,

        // The node has never opened a channel, is of an earlier version, or has closed all to stop.
        CallResult.UnknownMethod or CallResult.UnknownService or CallResult.Stopping => new(ChannelAnswer.Closed),
        _ => null,
    };

    private (ChannelRequest Request, int Bytes)? WriteNext(bool mustGreet, byte[] buffer)
    {
        if (!mustGreet)
        {
            return Outbox.WriteNext(_greeting, buffer);
        }

        ChannelRequest greeting = _greeting with { ReceiverToken = Outbox.ReceiverToken };
        return (greeting, ChannelMethods.Write(greeting, buffer));
    }

    /// <summary>Takes the outcome of a request.</summary>
    /// <returns>Whether the member is ready for a batch.</returns>
    private bool Take(ChannelRequest request, ChannelReply? reply)
    {
        if (reply is { Answer: ChannelAnswer.Closed })
        {
            _owner.OnClosed(this, request.ReceiverToken);
        }
        else if (reply is { Token: > 0 })
        {
            _owner.OnMet(this, reply.Token);
            _greeted.TrySetResult(reply.NewMembers ?? []);
            Outbox.Confirm(reply);
            if ((reply.Token, reply.Progress) != _reported || Outbox.Messages == 0)
            {
                (_reported, _waitingSince) = ((reply.Token, reply.Progress), null);
            }
        }

        TimeProvider time = _context.Options.TimeProvider;
        Outbox.SetStalled(
            _waitingSince is { } since && (HasFailed || time.GetElapsedTime(since) >= ChannelLimits.Stall));

        bool isLeftBehind = Outbox.IsLeftBehind;
        if (isLeftBehind && !_wasLeftBehind)
        {
            _report.OnLeftBehind(Member);
        }

        _wasLeftBehind = isLeftBehind;

        // A full queue drops a batch for each new one, which would be hundreds of log lines a second.
        if ((Outbox.Messages == 0 || time.GetElapsedTime(_overflowReportedAt) >= s_overflowInterval)
            && Outbox.TakeOverflow() is > 0 and int dropped)
        {
            _overflowReportedAt = time.GetTimestamp();
            _report.OnDropped(Member, dropped);
        }

        return reply is { Answer: ChannelAnswer.Open, Token: > 0 };
    }
}
