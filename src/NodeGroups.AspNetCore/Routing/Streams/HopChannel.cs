using System.Collections.Concurrent;
using NodeGroups.Channels;
using NodeGroups.Runtime;

namespace NodeGroups.Routing;

/// <summary>Carries the streams of forwarded requests between the instances of an application, over one channel.
/// Thread-safe.</summary>
/// <param name="budget">The memory for streams.</param>
/// <param name="time">The clock.</param>
/// <param name="loops">Supervises the loop that watches the links.</param>
internal sealed class HopChannel(StreamBudget budget, TimeProvider time, LoopGuard loops) : IChannelReceiver
{
    /// <summary>Clients can abandon requests faster than a slow link takes their heads. So no request is added to a
    /// backlog of this share of the memory.</summary>
    private const int BacklogShare = 4;

    /// <summary>A link's tick lasts this many probe intervals, so that slower failure detection still comes
    /// first.</summary>
    private const double ProbesPerTick = 2.5;

    private static readonly TimeSpan s_shortestTick = TimeSpan.FromSeconds(ProbesPerTick);
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>An instance that takes longer to confirm a shutdown is frozen or unreachable.</summary>
    private static readonly TimeSpan s_confirmationTimeout = TimeSpan.FromSeconds(4);

    private readonly ConcurrentDictionary<NodeId, HopLink> _links = new();
    private readonly TaskCompletionSource<INodeChannel> _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Action<HopStream, byte[]>? _onRequest;
    private long _lastNumber;

    /// <inheritdoc cref="StreamBudget.HasSpare"/>
    public bool HasSpareMemory => budget.HasSpare;

    private INodeChannel? Channel => _opened.Task.IsCompletedSuccessfully ? _opened.Task.Result : null;

    /// <param name="node">The node.</param>
    /// <param name="name">The channel's name.</param>
    /// <param name="onRequest">Takes the stream and the head of each forwarded request. It must not wait.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task OpenAsync(
        INode node, string name, Action<HopStream, byte[]> onRequest, CancellationToken cancellationToken)
    {
        _onRequest = onRequest;
        _opened.SetResult(await node.OpenChannelAsync(name, this, cancellationToken).ConfigureAwait(false));
        _ = loops.RunAsync(
            "watching the links to other instances", () => WatchLinksAsync(node), CancellationToken.None);
    }

    /// <summary>Waits until no instance forwards any more, and all streams have ended. Then closes the channel.</summary>
    /// <remarks>Without the handshake, a request that is on its way would fail, although it has not run.</remarks>
    /// <param name="timeout">Aborts the remaining streams.</param>
    public async Task CloseAsync(CancellationToken timeout)
    {
        if (Channel is not { IsClosed: false } channel)
        {
            return;
        }

        await Task.WhenAll(channel.Members.Select(member => GetLink(member).AnnounceClosingAsync()))
            .WaitAsync(s_confirmationTimeout, time, timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (!IsIdle() && !timeout.IsCancellationRequested)
        {
            await Task.Delay(s_pollInterval, time, timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        foreach (HopLink link in _links.Values)
        {
            Break(link);
        }

        await channel.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Returns whether a node is another instance of this application that accepts requests.</summary>
    public bool CanReach(NodeId id) => FindMember(id) is not null && _links.GetValueOrDefault(id)?.IsPeerClosing != true;

    /// <summary>Opens the stream of a request.</summary>
    /// <param name="holder">The instance that is to run the request.</param>
    /// <param name="head">The request's head.</param>
    /// <param name="isFull">Whether the memory for streams is used up.</param>
    /// <returns>Null if the memory is used up, or the instance does not accept requests.</returns>
    public HopStream? TryOpen(NodeId holder, ReadOnlySpan<byte> head, out bool isFull)
    {
        isFull = false;
        if (FindMember(holder) is not { } member)
        {
            return null;
        }

        HopLink link = GetLink(member);
        if (link.Sender.PendingBytes > budget.Limit / BacklogShare
            || ReceiveWindow.TryCreate(budget, head.Length) is not { } window)
        {
            isFull = true;
            return null;
        }

        // If the member was lost before its link was added, nothing else would break the link.
        if (FindMember(holder) is null)
        {
            Break(link);
        }

        HopStream? stream = link.TryOpen(Interlocked.Increment(ref _lastNumber), head, window);
        if (stream is null)
        {
            window.Dispose();
        }

        return stream;
    }

    public void OnMessage(Member sender, ReadOnlyMemory<byte> message)
    {
        HopLink link = GetLink(sender);
        link.OnReceived();
        for (ReadOnlySpan<byte> rest = message.Span; !rest.IsEmpty;)
        {
            ReadOnlySpan<byte> data = FrameSender.Read(ref rest, out FrameKind kind, out long number);
            if (kind == FrameKind.Open)
            {
                Accept(link, -number, data);
            }
            else if (kind == FrameKind.AbortAll)
            {
                Break(link);
                link = GetLink(sender);
            }
            else
            {
                link.OnFrame(kind, -number, data);
            }
        }
    }

    /// <remarks>The lost frames can include the opening of a stream, which only the sender knows.</remarks>
    public void OnGap(Member sender)
    {
        OnMemberLost(sender);
        GetLink(sender).Sender.Post(FrameKind.AbortAll, 0, []);
    }

    public void OnMemberLost(Member member)
    {
        if (_links.TryGetValue(member.Id, out HopLink? link))
        {
            Break(link);
        }
    }

    public void OnRecipientLost(Member recipient, bool hasFailed) => OnMemberLost(recipient);

    private async Task WatchLinksAsync(INode node)
    {
        TimeSpan? tick = ProbesPerTick * (node as INodeInternals)?.Context.Options.Membership.ProbeInterval;
        while (Channel is { IsClosed: false })
        {
            await Task.Delay(tick > s_shortestTick ? tick.Value : s_shortestTick, time).ConfigureAwait(false);
            foreach (HopLink link in _links.Values)
            {
                link.Tick(isSuspect: node.All.View.Find(link.Peer.Id)?.Status == MemberStatus.Suspect);
                if (link.IsSilent)
                {
                    Break(link);
                }
            }
        }
    }

    private bool IsIdle() => budget.Used == 0 && _links.Values.All(static link => link.Sender.PendingBytes == 0);

    private void Accept(HopLink link, long number, ReadOnlySpan<byte> head)
    {
        if (ReceiveWindow.TryCreate(budget, head.Length) is not { } window)
        {
            link.Sender.Post(FrameKind.Busy, number, []);
        }
        else if (link.TryAdd(number, window) is { } stream)
        {
            _onRequest!(stream, head.ToArray());
        }
        else
        {
            window.Dispose();
            link.Sender.Post(FrameKind.Refuse, number, []);
        }
    }

    private Member? FindMember(NodeId id)
    {
        IReadOnlyList<Member> members = Channel?.Members ?? [];
        for (int i = 0; i < members.Count; i++)
        {
            if (members[i].Id == id)
            {
                return members[i];
            }
        }

        return null;
    }

    private HopLink GetLink(Member member) => _links.TryGetValue(member.Id, out HopLink? link)
        ? link
        : _links.GetOrAdd(member.Id, new HopLink(member, SendAsync, Break, time));

    private void Break(HopLink link)
    {
        _links.TryRemove(KeyValuePair.Create(link.Peer.Id, link));
        link.Break();
    }

    /// <remarks>A request can arrive before the channel has finished opening.</remarks>
    private async ValueTask<bool> SendAsync(Member member, ReadOnlyMemory<byte> message)
    {
        INodeChannel channel = await _opened.Task.ConfigureAwait(false);
        return await channel.SendAsync(member, message).ConfigureAwait(false);
    }
}
