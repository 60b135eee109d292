namespace NodeGroups.Runtime;

/// <summary>Counts for each peer the frames that wait for room in its queue, and slows down those who would add to
/// them. A full queue concerns only its own peer. Thread-safe.</summary>
internal sealed class PeerBacklogs(TimeProvider time)
{
    /// <summary>The number of waiting frames from which a queue counts as full. It is below the limits of
    /// <see cref="FrameSender"/>, so that senders slow down before their frames are dropped.</summary>
    public const int FullFrom = 128;

    /// <summary>The longest that a call waits for its target's queue.</summary>
    public static readonly TimeSpan CallPause = TimeSpan.FromMilliseconds(50);

    /// <summary>The longest that a publication waits for the queues of its group.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(200);

    private readonly Lock _lock = new();
    private readonly Dictionary<NodeAddress, Backlog> _peers = [];
    private TaskCompletionSource? _room;
    private int _total;
    private int _fullQueues;

    /// <summary>Gets the number of frames that wait, for all peers together.</summary>
    public int Total => Volatile.Read(ref _total);

    /// <summary>Gets whether any queue is full. While none is, nobody needs to ask about a particular one.</summary>
    public bool IsAnyFull => Volatile.Read(ref _fullQueues) > 0;

    /// <summary>Returns whether at least so many frames wait for a peer.</summary>
    public bool HasReached(NodeAddress peer, int frames)
    {
        if (Total < frames)
        {
            return false;
        }

        lock (_lock)
        {
            return _peers.GetValueOrDefault(peer)?.Frames >= frames;
        }
    }

    /// <summary>Counts a frame that has begun to wait.</summary>
    public void Add(NodeAddress peer)
    {
        lock (_lock)
        {
            if (!_peers.TryGetValue(peer, out Backlog? backlog))
            {
                _peers.Add(peer, backlog = new Backlog());
            }

            _total++;
            _fullQueues += ++backlog.Frames == FullFrom ? 1 : 0;
        }
    }

    /// <summary>Counts a frame that waits no longer.</summary>
    public void Remove(NodeAddress peer)
    {
        TaskCompletionSource? room = null;
        lock (_lock)
        {
            Backlog backlog = _peers[peer];
            _total--;
            if (backlog.Frames-- == FullFrom)
            {
                _fullQueues--;
                (room, _room) = (_room, null);
            }

            if (backlog.Frames == 0)
            {
                _peers.Remove(peer);
            }
        }

        room?.SetResult();
    }

    /// <summary>Returns whether a call has to wait, because its target's queue is full.</summary>
    public bool HoldsCall(NodeAddress target) => HasReached(target, FullFrom);

    /// <summary>Returns whether a publication has to wait, because most other members have full queues. Those of
    /// slow and suspected members do not count: flow control waits for them if they would lose something.</summary>
    public bool HoldsPublication(GroupView view, NodeId self, Predicate<NodeId> isSlow)
    {
        int others = view.Members.Count - (view.Contains(self) ? 1 : 0);
        if (2 * Volatile.Read(ref _fullQueues) <= others)
        {
            return false;
        }

        int full = 0;
        lock (_lock)
        {
            foreach (Member member in view.AsSpan())
            {
                if (_peers.GetValueOrDefault(member.Address) is { Frames: >= FullFrom }
                    && member.Status != MemberStatus.Suspect && !isSlow(member.Id))
                {
                    full++;
                }
            }
        }

        return 2 * full > others;
    }

    /// <summary>Waits while <see cref="HoldsCall"/> is true, at most for <see cref="CallPause"/>.</summary>
    public ValueTask PaceCallAsync(NodeAddress target, CancellationToken cancellationToken) =>
        IsAnyFull ? WaitAsync(target, HoldsCall, CallPause, cancellationToken) : default;

    /// <summary>Waits while <see cref="HoldsPublication"/> is true, at most for <see cref="Patience"/>.</summary>
    public ValueTask PacePublicationAsync(
        GroupState group, NodeId self, Predicate<NodeId> isSlow, CancellationToken cancellationToken) =>
        WaitAsync(
            (Backlogs: this, Group: group, Self: self, IsSlow: isSlow),
            static state => state.Backlogs.HoldsPublication(state.Group.View, state.Self, state.IsSlow),
            Patience,
            cancellationToken);

    private async ValueTask WaitAsync<TState>(
        TState state, Func<TState, bool> isHeld, TimeSpan limit, CancellationToken cancellationToken)
    {
        long started = time.GetTimestamp();
        for (TimeSpan left = limit; left > TimeSpan.Zero; left = limit - time.GetElapsedTime(started))
        {
            // The signal is taken before the check, so that room which appears between the two is not missed.
            Task room = WhenRoom();
            if (!isHeld(state))
            {
                return;
            }

            // No signal tells that a member has become slow or a view has changed, so the check is repeated. Timers
            // count whole milliseconds.
            double pause = Math.Ceiling(Math.Min(left.TotalMilliseconds, CallPause.TotalMilliseconds));
            await room.WaitAsync(TimeSpan.FromMilliseconds(pause), time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    private Task WhenRoom()
    {
        lock (_lock)
        {
            return (_room ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    private sealed class Backlog
    {
        public int Frames { get; set; }
    }
}
