using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Keeps a fast stream of this node from running further ahead of a member than rumors are retained.</summary>
/// <remarks>
/// TCP slows a publisher only when megabytes wait, and not at all for members behind other members. By then probes are
/// late and missing rumors are gone. So the origin requests receipts after each step of its stream, and waits while too
/// much is unconfirmed. Amounts are shares of what a node retains, and all fast origins divide it among themselves.
/// <para>
/// Origins that start together do not know of each other. So a stream starts as if all members published, until half
/// of them have answered.
/// </para>
/// <para>
/// When no receipt has come for a second, the members that hold the stream are left behind until they catch up. Members
/// that do not know receipts are not awaited; <see cref="GossipSettings.MinimumRetention"/> protects both.
/// </para>
/// </remarks>
internal sealed class StreamWindow(
    MachineSettings settings,
    GossipDelays delays,
    GroupPeers peers,
    RumorStore store,
    MissingRumors missing,
    GroupEffects effects)
{
    /// <summary>Receipts need a connection to every member.</summary>
    private const int MembersLimit = 256;
    private const int LeastRumorsOfStep = 8;
    private const double LargestStep = 1.0 / 4;
    private const double SmallestWindow = 1.0 / 128;

    /// <summary>In a slower group, a member has seconds to fetch a rumor.</summary>
    private const double FastSharePerSecond = 0.25;

    /// <summary>How many waits pass without a receipt before members are left behind: more for each
    /// other stream, as all of them delay the answers.</summary>
    private const int Attempts = 10;
    private const int MostAttempts = 50;

    private static readonly TimeSpan s_longestWait = TimeSpan.FromSeconds(0.25);
    private static readonly TimeSpan s_originMemory = TimeSpan.FromSeconds(3);

    /// <summary>The ends of the steps in the window.</summary>
    private readonly Queue<Position> _steps = new();
    private Position _start;
    private Position _lastStep;
    private (MonotonicTime Time, double Stored)? _stepStart;
    private double _published;
    private double _window = 1;
    private MonotonicTime _retry = MonotonicTime.Never;
    private int _attempts;
    private bool _isRunning;
    private bool _hasWaited;

    /// <summary>The end of the first step, until half of the members have confirmed it; else 0.</summary>
    private ulong _opening;

    /// <summary>Gets a value indicating whether streams start slowly. Simulated nodes need no time for their work, and
    /// their callers expect the ids of a burst at once.</summary>
    private bool StartsSlowly => settings.RunBytes > 0;

    private bool IsEnabled =>
        settings.AwaitsReceipts && settings.Gossip.MinimumRetention > TimeSpan.Zero
        && peers.Members.Count <= MembersLimit;

    private OriginLog Own => store.FindOrigin(peers.Self)!;

    /// <summary>Gets the wait for a receipt. It is longer while many rumors stand in queues, as the receipts do, too:
    /// to go on without them would overload the group further.</summary>
    private TimeSpan Patience => TimeSpan.Min(4 * delays.Answer, s_longestWait) + (QueueTime.Of(missing.Count) / 3);

    /// <summary>Counts a rumor of this node, and requests receipts at the end of a step.</summary>
    public void OnPublished(int payloadBytes, MonotonicTime now)
    {
        _published += store.ShareOf(payloadBytes);
        (MonotonicTime since, double stored) = _stepStart ??= (now, store.Stored);
        double step = !_isRunning ? SmallestWindow : Math.Min(LargestStep, _window / 2);
        if (_published - _lastStep.Share < step || store.Published - _lastStep.Sequence < LeastRumorsOfStep)
        {
            return;
        }

        ulong before = _lastStep.Sequence;
        bool isFast = _hasWaited || store.NeededAfter < before
            || store.Stored - stored >= FastSharePerSecond * (now - since).TotalSeconds;
        if (!isFast || !IsEnabled)
        {
            Stop();
            return;
        }

        (_lastStep, _stepStart, _hasWaited) = (new Position(store.Published, _published), null, false);
        _opening = StartsSlowly && !_isRunning ? _lastStep.Sequence : _opening;
        _isRunning = true;
        _steps.Enqueue(_lastStep);
        double most = _opening > 0 ? 0.25 / peers.Members.Count : 2 * _window;
        _window = Math.Max(SmallestWindow, Math.Min(most, FindShare(now)));
        RequestReceipts(before, now);
    }

    /// <summary>Records a member's receipt.</summary>
    public void Receive(int member, Receipt receipt, MonotonicTime now)
    {
        ref StreamPeer peer = ref peers.Members.StreamOf(member);
        peer.KnowsStreams = true;
        if (receipt.Last == 0 && _isRunning && peer.Confirmed < _lastStep.Sequence)
        {
            (_attempts, peer.IsLeftBehind) = (0, false);
            Request(member, now);
        }
        else if (receipt.Last > peer.Confirmed && receipt.Last <= store.Published)
        {
            (peer.Confirmed, peer.IsLeftBehind) = (receipt.Last, false);
            (_attempts, _retry) = (0, MonotonicTime.Never);
        }

        Update();
    }

    /// <summary>Finds the slowest member, after a receipt or a change of the members.</summary>
    public void Update()
    {
        if (!_isRunning)
        {
            return;
        }

        GossipMembers members = peers.Members;
        (int awaited, int opened) = (0, 0);
        store.NeededAfter = ulong.MaxValue;
        for (int member = 0; member < members.Count; member++)
        {
            ref StreamPeer peer = ref members.StreamOf(member);
            opened += member != members.SelfIndex && (peer.IsLeftBehind || !(peer.Confirmed < _opening)) ? 1 : 0;
            if (peer is { IsAwaited: true, Confirmed: { } confirmed })
            {
                store.NeededAfter = Math.Min(store.NeededAfter, confirmed);
                awaited++;
            }
        }

        _opening = 2 * opened < members.PeerCount ? _opening : 0;
        if (awaited > 0 && awaited == members.PeerCount)
        {
            Own.Confirmed = store.NeededAfter;
        }
    }

    /// <summary>Waits for room: repeats overdue requests, or leaves silent members behind.</summary>
    /// <returns>The present time if a rumor may be published; else when to call this again.</returns>
    public MonotonicTime Wait(MonotonicTime now)
    {
        while (_published - _start.Share >= _window && _steps.TryPeek(out Position step))
        {
            if (step.Sequence <= store.NeededAfter && _opening == 0)
            {
                _start = _steps.Dequeue();
            }
            else if (_retry <= now)
            {
                Retry(now);
            }
            else
            {
                _hasWaited = true;
                return _retry = _retry.IsNever ? now + Patience : _retry;
            }
        }

        (_attempts, _retry) = (0, MonotonicTime.Never);
        return now;
    }

    /// <summary>Ends the stream: nothing published so far is awaited.</summary>
    public void Stop()
    {
        _steps.Clear();
        _start = _lastStep = new Position(store.Published, _published);
        (_stepStart, _isRunning, _hasWaited, _opening, store.NeededAfter) = (null, false, false, 0, ulong.MaxValue);
    }

    /// <summary>Gets this node's share among the fast origins. As their requests may be late, it also grows only with
    /// this node's part of the recent rumors.</summary>
    private double FindShare(MonotonicTime now)
    {
        int others = store.Origins.Count(
            log => log.Receipts is { } owed && (log.RetainedCount > 0 || now - owed.RequestedAt < s_originMemory));
        return Math.Min(1.0 / (1 + (2 * others)), StartsSlowly ? 2.0 * Own.RetainedCount / store.Count : 1);
    }

    /// <param name="before">The end of the step before. A new member needs nothing older.</param>
    /// <param name="now">The time.</param>
    private void RequestReceipts(ulong before, MonotonicTime now)
    {
        GossipMembers members = peers.Members;
        for (int member = 0; member < members.Count; member++)
        {
            ref StreamPeer peer = ref members.StreamOf(member);
            peer.Confirmed = Math.Max(peer.Confirmed ?? before, _start.Sequence);
            Request(member, now);
        }

        Update();
    }

    private void Retry(MonotonicTime now)
    {
        (_attempts, _retry) = (_attempts + 1, MonotonicTime.Never);
        int others = store.Origins.Count(log => log.Origin != peers.Self && log.RetainedCount >= LeastRumorsOfStep);
        bool isOver = _attempts >= Math.Min(Attempts + (4 * others), MostAttempts);
        for (int member = 0; member < peers.Members.Count; member++)
        {
            ref StreamPeer peer = ref peers.Members.StreamOf(member);
            if (!peer.IsLeftBehind && peer.Confirmed < _lastStep.Sequence)
            {
                peer.IsLeftBehind = isOver;
                if (int.IsPow2(_attempts))
                {
                    Request(member, now);
                }
            }
        }

        Update();
    }

    private void Request(int member, MonotonicTime now)
    {
        ref StreamPeer peer = ref peers.Members.StreamOf(member);
        if (peer is { KnowsStreams: true, Confirmed: { } confirmed })
        {
            // What this node cannot send any more is not worth waiting for.
            peer.Confirmed = Math.Max(confirmed, Own.RetainedCount > 0 ? Own.Oldest - 1 : store.Published);
            ulong after = Math.Min(peer.Confirmed.Value, _lastStep.Sequence);
            effects.Send(member, new ReceiptRequest(peers.Group, after, _lastStep.Sequence, Own.Confirmed));
        }
        else if (member != peers.Members.SelfIndex)
        {
            effects.QueryStreams(member, now);
        }
    }

    /// <summary>A rumor of this node, and how much it has published up to that one.</summary>
    private readonly record struct Position(ulong Sequence, double Share);
}
