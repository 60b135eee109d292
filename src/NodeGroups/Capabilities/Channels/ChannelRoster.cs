using System.Text;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Channels;

/// <summary>A channel's <see cref="ChannelLink"/> to each other node, and its members and recipients, at one moment.
/// Immutable.</summary>
internal sealed record LinkSnapshot(
    IReadOnlyDictionary<NodeId, ChannelLink> Links, Member[] Members, Member[] Recipients);

/// <summary>Decides to which other nodes a channel keeps a <see cref="ChannelLink"/>, and which of them are its
/// members. A member is a node that is present and has opened the channel. Thread-safe.</summary>
/// <remarks>A link starts when the other node comes into view or contacts this channel. It ends when that node lacks
/// the channel, has left, has been replaced at its address, or has been out of view for a minute.</remarks>
/// <param name="context">The node.</param>
/// <param name="options">The channel's options.</param>
/// <param name="diagnostics">The channel's receiver and log.</param>
/// <param name="nextToken">Returns the epoch number for a new link.</param>
internal sealed class ChannelRoster(
    NodeContext context, NodeChannelOptions options, ChannelDiagnostics diagnostics, Func<ulong> nextToken) : ILinkOwner
{
    private const int AbandonedLimit = 16_384;

    private static readonly TimeSpan s_absenceInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly SortedDictionary<NodeId, Entry> _entries = [];

    /// <summary>The absent members that have no link. If such a member returns, a gap is reported.</summary>
    private readonly HashSet<NodeId> _abandoned = [];
    private volatile LinkSnapshot _snapshot = new(new Dictionary<NodeId, ChannelLink>(), [], []);
    private GroupView? _view;
    private ITimer? _absenceTimer;
    private bool _isClosing;

    /// <summary>The nodes that have to come into view before the channel counts as open.</summary>
    private HashSet<NodeId> _awaited = [];
    private TaskCompletionSource? _seenAll;

    private enum LinkState
    {
        /// <summary>The node has not said yet whether it has the channel.</summary>
        Joining,
        Member,

        /// <summary>The node is out of view, and may return.</summary>
        Failed,

        /// <summary>The link has ended, because the node has left or lacks the channel.</summary>
        Closed,

        /// <summary>The link was abandoned, because the node stayed absent or this node closed the channel.</summary>
        Abandoned,
    }

    public LinkSnapshot Snapshot => _snapshot;

    /// <summary>Follows a change of the <see cref="RunningNodes"/>.</summary>
    public void Apply(GroupViewChange change)
    {
        lock (_lock)
        {
            _view = change.Current;
            foreach (Member member in change.Left)
            {
                _entries.GetValueOrDefault(member.Id)?.HasClosed = true;
            }

            // A node without the channel may open it during a partition, and then drop its messages for this node.
            foreach (Member member in change.Failed.Where(member => !_entries.ContainsKey(member.Id)))
            {
                RememberAbandoned(member.Id);
            }

            foreach (Member member in change.Joined.Where(member => member.Id != context.Id && !_isClosing))
            {
                GetOrAdd(member);
            }

            Review();
        }
    }

    /// <summary>Returns the link to the sender of a greeting; null if the channel is closing.</summary>
    /// <exception cref="CallRefusedException">Too many nodes out of view have links.</exception>
    public ChannelLink? OnGreeting(ChannelRequest greeting, in CallContext call)
    {
        lock (_lock)
        {
            if (!_entries.TryGetValue(call.Caller, out Entry? entry))
            {
                if (_isClosing || call.Caller == context.Id)
                {
                    return null;
                }

                if (_view?.Contains(call.Caller) != true
                    && _entries.Values.Count(static one => one.AbsentSince is not null) >= ChannelLimits.UnknownNodes)
                {
                    throw new CallRefusedException(
                        CallResult.Busy,
                        $"The channel on the called node already has {ChannelLimits.UnknownNodes} senders that are not "
                        + "in that node's view, and accepts no more. Try again once the called node sees the sender as "
                        + "a member.");
                }

                string name = Encoding.ASCII.GetString(greeting.Body.Span);
                entry = GetOrAdd(new Member(call.Caller, name, call.CallerAddress, MemberStatus.Alive, 0, []));
            }

            OnMet(entry.Link, greeting.SenderToken);
            return entry.Link;
        }
    }

    /// <summary>Returns the members whose links are so new that other nodes may not have them in view yet.</summary>
    public NodeId[] FindNewMembers()
    {
        TimeProvider time = context.Options.TimeProvider;
        lock (_lock)
        {
            return
            [
                .. _entries.Values
                    .Where(entry => entry.IsMember && time.GetElapsedTime(entry.Started) < ChannelLimits.ArrivalTimeout)
                    .OrderByDescending(static entry => entry.Started)
                    .Take(ChannelLimits.NewMembers)
                    .Select(static entry => entry.Link.Member.Id),
            ];
        }
    }

    /// <summary>Waits until each node has had a link or been in view. Used only while the channel opens.</summary>
    public Task WhenSeenAsync(IEnumerable<NodeId> nodes)
    {
        lock (_lock)
        {
            _awaited = [.. nodes];
            _seenAll = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Review();
            return _seenAll.Task;
        }
    }

    /// <summary>Records that the channel has opened. A node that has not replied may still assume that this node lacks
    /// the channel, and send it nothing.</summary>
    public void OnOpened()
    {
        lock (_lock)
        {
            foreach (Entry entry in _entries.Values)
            {
                entry.HasMissedOpening = entry.Link.Outbox.ReceiverToken == 0;
            }
        }
    }

    public void OnMet(ChannelLink link, ulong token)
    {
        if (token <= link.Outbox.ReceiverToken)
        {
            return;
        }

        lock (_lock)
        {
            ulong earlier = link.Outbox.ReceiverToken;
            if (token <= earlier || Find(link) is not { } entry)
            {
                return;
            }

            diagnostics.OnDropped(link.Member, link.Outbox.SetReceiver(token));
            if (_abandoned.Remove(link.Member.Id) || earlier != 0 || entry.HasMissedOpening)
            {
                // One end has restarted and dropped its queue, or the other end did not know that this end was open.
                link.Inbox.Report(entry.IsMember ? LinkLoss.Member : LinkLoss.None, hasGap: true);
            }

            Review();
        }
    }

    public void OnClosed(ChannelLink link, ulong token)
    {
        lock (_lock)
        {
            if (Find(link) is { } entry && link.Outbox.ReceiverToken == token)
            {
                entry.HasClosed = true;
                Review();
            }
        }
    }

    /// <summary>Waits for a limited time until the nodes in view have what was sent to them so far.</summary>
    public Task FlushAsync(TimeSpan limit)
    {
        lock (_lock)
        {
            return Task.WhenAll(_entries.Values.Where(static entry => !entry.Link.HasFailed).Select(FlushOneAsync));
        }

        async Task FlushOneAsync(Entry entry)
        {
            Task flushed = entry.Link.Outbox.FlushAsync();
            await flushed.WaitAsync(limit, context.Options.TimeProvider).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            entry.OverdueFlush = flushed;
        }
    }

    /// <summary>Starts no further links, and lets each link send its queued messages and a goodbye.</summary>
    /// <returns>A task that completes when all links have ended, except links whose flush has timed out.</returns>
    public Task HandOverAsync()
    {
        lock (_lock)
        {
            _isClosing = true;
            foreach (Entry entry in _entries.Values)
            {
                entry.Link.Outbox.Complete();
            }

            Review();
            return Task.WhenAll(_entries.Values.Where(static entry => entry.OverdueFlush.IsCompleted).Select(static entry => entry.Link.Ended));
        }
    }

    /// <summary>Ends all links.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _isClosing = true;
            Array.ForEach([.. _entries.Values], End);
            Review();
        }
    }

    private Entry? Find(ChannelLink link) =>
        _entries.TryGetValue(link.Member.Id, out Entry? entry) && entry.Link == link ? entry : null;

    private Entry GetOrAdd(Member member)
    {
        if (!_entries.TryGetValue(member.Id, out Entry? entry))
        {
            ChannelLink link = new(context, options, this, diagnostics, member, nextToken());
            _entries[member.Id] = entry = new Entry(link, context.Options.TimeProvider.GetTimestamp());
            entry.Link.Start();
        }

        return entry;
    }

    private void End(Entry entry)
    {
        ChannelLink link = entry.Link;
        _entries.Remove(link.Member.Id);
        SetState(entry, entry.HasClosed ? LinkState.Closed : LinkState.Abandoned);
        int messages = link.End();
        if (entry.HasClosed)
        {
            // Messages for a node that never had the channel do not count as dropped.
            diagnostics.OnUnwanted(link.Outbox.ReceiverToken == 0 ? 0 : messages);
            return;
        }

        RememberAbandoned(link.Member.Id);
        diagnostics.OnDropped(link.Member, messages);
    }

    private void RememberAbandoned(NodeId member)
    {
        if (_abandoned.Count >= AbandonedLimit)
        {
            _abandoned.Clear();
        }

        _abandoned.Add(member);
    }

    /// <summary>Reports each change after which no reply can arrive, so that no request outlives its link.</summary>
    private static void SetState(Entry entry, LinkState newState)
    {
        LinkLoss loss = (entry.State, newState) switch
        {
            (LinkState.Member, not LinkState.Member) => LinkLoss.Member,
            (LinkState.Joining, LinkState.Failed) or (_, LinkState.Abandoned) => LinkLoss.Failed,
            (_, LinkState.Closed) => LinkLoss.Closed,
            _ => LinkLoss.None,
        };
        entry.State = newState;
        if (loss != LinkLoss.None)
        {
            entry.Link.Inbox.Report(loss, hasGap: false);
        }
    }

    /// <summary>Decides who is a member now, and publishes the result.</summary>
    private void Review()
    {
        TimeProvider time = context.Options.TimeProvider;
        List<Entry> ended = [];
        List<(Entry Entry, LinkState Standing)> kept = [];
        foreach (Entry entry in _entries.Values)
        {
            Member? seen = _view?.Find(entry.Link.Member.Id);
            entry.Link.Inbox.Member = seen ?? entry.Link.Member;
            entry.WasInView |= seen is not null;
            entry.AbsentSince = seen is null ? entry.AbsentSince ?? time.GetTimestamp() : null;
            TimeSpan absence = entry.AbsentSince is { } since ? time.GetElapsedTime(since) : TimeSpan.Zero;
            bool isPresent = seen is not null || (!entry.WasInView && absence < ChannelLimits.ArrivalTimeout);
            entry.Link.HasFailed = !isPresent;
            if (entry.HasClosed || absence >= ChannelLimits.AbsenceTimeout
                || (!isPresent && (_isClosing || IsReplaced(entry.Link.Member))))
            {
                ended.Add(entry);
            }
            else if (isPresent)
            {
                kept.Add((entry, entry.Link.Outbox.ReceiverToken != 0 ? LinkState.Member : LinkState.Joining));
            }
            else
            {
                kept.Add((entry, LinkState.Failed));
            }
        }

        // Publish before reporting, so that code that has read a member from the lists is notified of its loss.
        _snapshot = new LinkSnapshot(
            kept.ToDictionary(static one => one.Entry.Link.Member.Id, static one => one.Entry.Link),
            [.. kept.Where(static one => one.Standing == LinkState.Member).Select(static one => one.Entry.Link.Member)],
            [.. kept.Select(static one => one.Entry.Link.Member)]);
        ended.ForEach(End);
        kept.ForEach(static one => SetState(one.Entry, one.Standing));
        _awaited.RemoveWhere(id => _entries.ContainsKey(id) || _view?.Contains(id) == true);
        if (_awaited.Count == 0)
        {
            _seenAll?.TrySetResult();
        }

        if (kept.Exists(static one => one.Entry.AbsentSince is not null))
        {
            _absenceTimer ??= time.CreateTimer(ReviewAbsent, null, s_absenceInterval, s_absenceInterval);
        }
        else
        {
            _absenceTimer?.Dispose();
            _absenceTimer = null;
        }
    }

    private bool IsReplaced(Member absent) => _view?.Members.Any(member => member.Address == absent.Address) == true;

    private void ReviewAbsent(object? state)
    {
        lock (_lock)
        {
            Review();
        }
    }

    private sealed class Entry(ChannelLink link, long started)
    {
        public ChannelLink Link => link;

        public long Started => started;

        public LinkState State { get; set; }

        public bool IsMember => State == LinkState.Member;

        /// <summary>Gets or sets whether the node has left, or has said that it has no channel.</summary>
        public bool HasClosed { get; set; }

        public bool HasMissedOpening { get; set; }

        /// <summary>Gets or sets the last awaited flush. It is incomplete if it timed out and the node still lacks
        /// messages.</summary>
        public Task OverdueFlush { get; set; } = Task.CompletedTask;

        public bool WasInView { get; set; }

        public long? AbsentSince { get; set; }
    }
}
