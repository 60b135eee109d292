using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Cuts this node's stream into steps, which members confirm, and knows when too much is unconfirmed.</summary>
/// <remarks>
/// TCP slows a publisher only when megabytes wait, and not at all for members behind other members. By then probes are
/// late and missing rumors are gone. So two limits apply. The <see cref="SendWindow"/> limits what half of the members
/// have not confirmed, together with the <see cref="ProvenRate"/>, and prevents congestion. This node's share of the
/// retention limits what the slowest member has not confirmed, so that it can still fetch it.
/// <para>Silent members are left behind for the sake of the others. If all are silent, the fault may be this node's, and
/// it has the only copies. So a third limit applies then, to what no member has confirmed.</para>
/// </remarks>
internal sealed class UnconfirmedSteps(GroupScope group)
{
    private const int RumorsOfSmallestStep = 8;

    /// <summary>The part of the retention that all publishers together may leave unconfirmed. The rest is for members
    /// that were left behind, and for publishers that have just started.</summary>
    private const double SharedRetention = 0.8;

    /// <summary>The part of the retention that no member may have confirmed. The store protects that much from the rumors
    /// of others, and the rest is for the members that answer later than the first.</summary>
    private const double UncopiedRetention = 0.5;

    /// <summary>What members may owe together before they have shown their rate. They may share a link, and this is 16
    /// seconds of 1 Mbit/s.</summary>
    private const double UnprovenLagBytes = 2_000_000;

    /// <summary>Lets the rate grow, and lets the window see late receipts before the proven rate holds the
    /// stream.</summary>
    private static readonly TimeSpan s_headroom = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_patience = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_longPatience = TimeSpan.FromSeconds(5);

    /// <summary>How far a member may lag unless it is slow. Then this stream causes the lag, and calls to that member
    /// wait in the same queues.</summary>
    private static readonly TimeSpan s_longestLag = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_publisherMemory = TimeSpan.FromSeconds(3);

    private readonly RumorStore _store = group.Store;
    private readonly MemberReceipts _receipts = new(group);
    private readonly SendWindow _window = new(Math.Min(0.25, RumorsOfSmallestStep * ShareOfRumor(group.Settings)));
    private readonly ProvenRate _rate = new(group.Peers);
    private readonly Saturation _saturation = new();
    private readonly double _shareOfRumor = ShareOfRumor(group.Settings);

    /// <summary>The steps that fewer than half of the members have confirmed.</summary>
    private readonly Queue<Step> _underway = new();

    /// <summary>The steps that half of the members have confirmed, but not all that are prompt.</summary>
    private readonly Queue<Step> _trailing = new();

    /// <summary>The steps that only slow members have not confirmed.</summary>
    private readonly Queue<Step> _lagging = new();

    /// <summary>The steps that no member has confirmed, whether it is awaited or not.</summary>
    private readonly Queue<Step> _uncopied = new();

    /// <summary>The rumors that belong to no step yet; null if there are none.</summary>
    private Position? _open;

    /// <summary>What all members have confirmed in about the last quarter of the retention.</summary>
    private RecentBytes _bytesOfAll = new(group.Settings.Retention / 4);
    private double _published;
    private long _bytes;
    private long _bytesOfHalf;
    private double _ceiling = 1;

    /// <summary>The latency before the stream was saturated. Its own queues must not raise the time that it may
    /// queue.</summary>
    private TimeSpan _unloadedLatency;

    /// <summary>Gets or sets a value indicating whether silent members are awaited for seconds.</summary>
    public bool IsPatient { get; set; }

    /// <summary>Gets when <see cref="Check"/> is due.</summary>
    public MonotonicTime NextCheck { get; private set; } = MonotonicTime.Never;

    /// <summary>Gets a value indicating whether this node waits for the group at all.</summary>
    public bool IsEnabled => group.Node.Settings.AwaitsReceipts && group.Settings.MinimumRetention > TimeSpan.Zero
        && group.Peers.IsMember && group.Peers.Members.Count > 1;

    /// <summary>Gets a value indicating whether the window applies. Simulated nodes without runs need no time for their
    /// work, and their callers expect the ids of a burst at once.</summary>
    private bool HasWindow => group.Node.Settings.RunBytes > 0;

    private bool IsAllConfirmed => _underway.Count + _trailing.Count + _lagging.Count == 0;

    /// <summary>Gets the oldest step that half of the members have confirmed, but not all.</summary>
    private Step? OldestOwed
    {
        get
        {
            if (_lagging.TryPeek(out Step step) || _trailing.TryPeek(out step))
            {
                return step;
            }

            return null;
        }
    }

    private bool AwaitsFirstCopy => !_receipts.IsAnyAwaited && _uncopied.TryPeek(out Step oldest)
        && _published - oldest.Start.Amount >= UncopiedRetention;

    private double BytesLimit => HasWindow ? _rate.BytesIn(_window.Target + s_headroom) : double.PositiveInfinity;

    private TimeSpan CheckInterval =>
        ((IsPatient ? s_longPatience : s_patience) + (2 * TimeSpan.Max(_window.StepTime, 2 * group.Delays.Mean)))
        / MemberReceipts.SilentChecks;

    /// <summary>Counts a rumor of this node, and requests receipts if it ends a step.</summary>
    public void OnPublished(int payloadBytes, MonotonicTime now)
    {
        if (!IsEnabled)
        {
            return;
        }

        Position start = _open ??= new Position(_store.Published - 1, _published, _bytes, now);
        double share = double.MaxNative(_shareOfRumor, _store.ShareOf(payloadBytes));
        _published += share;
        _bytes += payloadBytes;
        if (_saturation.TryForget(now))
        {
            _window.Restart(group.Peers.Members.Count, used: 0, now);
        }

        _saturation.OnPublished(share, _window.Size, now);
        _store.NeededAfter = Math.Min(_store.NeededAfter, start.Before);
        double amount = _published - start.Amount;

        // A window that the publisher does not fill says nothing about what the group can carry.
        bool isUnused = HasWindow && now - start.At > 2 * _window.Target;
        if (isUnused || _window.Size == 0)
        {
            _window.Restart(group.Peers.Members.Count, amount, now);
        }

        double step = HasWindow ? Math.Min(_window.Size / 2, _ceiling / 4) : _ceiling / 8;
        if (amount >= _window.Smallest && (amount >= step || isUnused || 2 * (_bytes - start.Bytes) >= BytesLimit))
        {
            EndStep(start, now);
        }
    }

    /// <summary>Returns whether all members but the silent ones have confirmed what this node retains of its own, and
    /// requests the receipts that it has not requested yet.</summary>
    public bool TryConfirmAll(MonotonicTime now)
    {
        if (!IsEnabled || _store.FindOrigin(group.Peers.Self) is not { RetainedCount: > 0 })
        {
            return true;
        }

        if (_open is { } open)
        {
            EndStep(open, now);
        }

        if (_receipts.IsAnySilent)
        {
            _receipts.LeaveSilentBehind(now);
            Update(now);
        }

        if (IsAllConfirmed)
        {
            return true;
        }

        ScheduleCheck(now);
        return false;
    }

    /// <summary>Records a member's receipt.</summary>
    public void Receive(int member, Receipt receipt, MonotonicTime now)
    {
        TimeSpan lag = OldestOwed is { } oldest ? now - oldest.Requested : TimeSpan.Zero;
        _receipts.Receive(member, receipt, (int)(TimeSpan.Min(lag, s_longPatience) / CheckInterval), now);
        if (_open is { } open && lag >= s_longestLag && now - open.At >= s_longestLag)
        {
            // Only what a member was asked to confirm is kept for it, and the stream may have ended.
            EndStep(open, now);
        }

        Update(now);
        if (!IsAllConfirmed)
        {
            ScheduleCheck(now);
        }
    }

    /// <summary>Records that a peer has sent something in this group.</summary>
    public void OnHeard(NodeId peer)
    {
        if (_receipts.IsAnyOverdue && group.Peers.Find(peer) is >= 0 and int member)
        {
            _receipts.OnHeard(member);
        }
    }

    /// <summary>Returns whether a publication must wait for receipts. Silent members are left behind here, so only when
    /// they would hold the publisher.</summary>
    public bool MustWait(MonotonicTime now)
    {
        if (_receipts.IsAnySilent && IsFull(now))
        {
            _receipts.LeaveSilentBehind(now);
            Update(now);
        }

        if (AwaitsFirstCopy)
        {
            ScheduleCheck(now);
            return true;
        }

        if (!IsFull(now))
        {
            return false;
        }

        _window.OnFilled(now);
        _saturation.OnFilled(now);
        ScheduleCheck(now);
        return true;
    }

    /// <inheritdoc cref="Saturation.FindSlice"/>
    public StreamSlice? FindSlice(MonotonicTime now) => _saturation.FindSlice(now);

    /// <inheritdoc cref="MemberReceipts.KeepsUp"/>
    public bool KeepsUp(int member, MonotonicTime now) => _receipts.KeepsUp(member, now);

    /// <inheritdoc cref="MemberReceipts.IsOwed"/>
    public bool IsOwed(ulong sequence, MonotonicTime now) => _receipts.IsOwed(sequence, now);

    /// <inheritdoc cref="MemberReceipts.RemindOfOld"/>
    public void RemindOfOld(MonotonicTime now) => _receipts.RemindOfOld(now);

    /// <inheritdoc cref="SendWindow.Shrink"/>
    public void ShrinkWindow(MonotonicTime until) => _window.Shrink(until);

    /// <inheritdoc cref="SendWindow.IsShrunk"/>
    public bool IsWindowShrunk(MonotonicTime now) => _window.IsShrunk(now);

    /// <summary>Looks for silent members, and repeats overdue requests.</summary>
    public void Check(MonotonicTime now)
    {
        bool mayBeUploading = HasWindow && _underway.TryPeek(out Step next) && now < _rate.EndOf(next.Backlog);
        NextCheck = _receipts.Check(mayBeUploading, now) ? now + CheckInterval : MonotonicTime.Never;
        Update(now);
        if (_receipts.IsAnyNewlySlow)
        {
            _saturation.OnForwardersChanged(_published);
        }

        if (AwaitsFirstCopy)
        {
            _receipts.RemindAll(now);
        }
    }

    /// <summary>Stops to await members that have gone, and those that return into a running stream.</summary>
    public void OnViewChanged(GroupViewChange change, MonotonicTime now)
    {
        if (_published > 0)
        {
            _receipts.OnJoined(change.Joined, now);
        }

        if (_published > 0 && !IsEnabled)
        {
            Clear();
        }

        Update(now);
    }

    /// <summary>Ends the stream: nothing published so far is awaited.</summary>
    public void Clear()
    {
        _underway.Clear();
        _trailing.Clear();
        _lagging.Clear();
        _uncopied.Clear();
        _receipts.Clear();
        _saturation.Clear();
        (_open, _published, NextCheck) = (null, 0, MonotonicTime.Never);
    }

    /// <summary>Gets the least that a rumor counts. A node that retains more than the default must still not run further
    /// ahead than the other members track.</summary>
    private static double ShareOfRumor(GossipSettings settings) =>
        1.0 / Math.Min(settings.RetainedRumorsLimit, GossipSettings.UsualWindowSize);

    private void EndStep(Position start, MonotonicTime now)
    {
        _open = null;
        _ceiling = FindShareOfRetention(now);
        if (FindSlice(now) is null)
        {
            _unloadedLatency = group.Delays.Mean;
        }

        _window.SetDetour(FindSlice(now) is null ? 0 : int.Log2(group.Peers.Members.Count), _unloadedLatency);
        Position confirmed = _underway.TryPeek(out Step oldest) ? oldest.Start : start;
        ProvenRate.Backlog backlog = _rate.Describe(_bytes - confirmed.Bytes, confirmed.At);
        Step step = new(_store.Published, start, _bytes, _published - confirmed.Amount, backlog, now);
        _underway.Enqueue(step);
        _uncopied.Enqueue(step);
        _receipts.Request(start.Before, _bytes - start.Bytes, now);
        ScheduleCheck(now);
        Update(now);
    }

    private bool IsFull(MonotonicTime now)
    {
        // Any member holds the publisher before it would lose a rumor: for lack of room, by age, or because it would need
        // too long for what it owes.
        if (OldestOwed is { } oldest && (_published - oldest.Start.Amount >= _ceiling
            || (HasWindow && now - oldest.Requested >= group.Settings.Retention / 3)
            || (HasWindow && OwedBytes(oldest) >= Math.Max(UnprovenLagBytes / Math.Max(1, _receipts.Trailing), _bytesOfAll.Sum))))
        {
            return true;
        }

        if (HasWindow && _trailing.TryPeek(out Step late) && now - late.Requested >= s_longestLag + _window.StepTime)
        {
            return true;
        }

        return _underway.TryPeek(out Step next)
            && (_published - next.Start.Amount >= (HasWindow ? Math.Min(_window.Size, _ceiling) : _ceiling)
                || _bytes - next.Start.Bytes >= BytesLimit);
    }

    /// <summary>Returns the bytes that half of the members have confirmed, but not all.</summary>
    private long OwedBytes(Step oldest) => _bytesOfHalf - oldest.Start.Bytes;

    private void Update(MonotonicTime now)
    {
        if (IsAllConfirmed && _uncopied.Count == 0)
        {
            return;
        }

        _receipts.Update(now);
        while (_uncopied.TryPeek(out Step step) && (step.Last <= _receipts.ConfirmedByAny || !_receipts.CanAnyConfirm
            || now - step.Requested >= group.Settings.Retention))
        {
            _uncopied.Dequeue();
        }

        // On a full link, the receipts of a few members do not show what the others can get.
        bool excusesSlow = !_saturation.IsRemembered;
        while (_underway.TryPeek(out Step step) && _receipts.TryPass(step.Last, excusesSlow, now))
        {
            _trailing.Enqueue(_underway.Dequeue());
            _bytesOfHalf = step.EndBytes;
            if (_receipts.IsAnyAwaited)
            {
                TimeSpan time = now - step.Requested;
                _window.OnConfirmed(time, _ceiling, now);
                _rate.OnConfirmed(step.Backlog, now);
                bool isLate = time > TimeSpan.Min(_window.Target, s_longestLag);
                double? lateRate = isLate && !DoMostPublishAsMuch(now) ? step.Unconfirmed / time.TotalSeconds : null;
                _saturation.OnConfirmed(lateRate, confirmed: _trailing.Peek().Start.Amount, _published, now);
            }
        }

        while (_trailing.TryPeek(out Step step) && step.Last <= _receipts.ConfirmedByPrompt)
        {
            _lagging.Enqueue(_trailing.Dequeue());
        }

        while (_lagging.TryPeek(out Step step) && step.Last <= _receipts.ConfirmedByAll)
        {
            _lagging.Dequeue();
            _bytesOfAll.Add(step.EndBytes - step.Start.Bytes, now - MonotonicTime.Zero);
        }
    }

    private void ScheduleCheck(MonotonicTime now) => NextCheck = NextCheck.IsNever ? now + CheckInterval : NextCheck;

    /// <summary>Divides the retention among the publishers: one half equally, the other by what each has in it, so that
    /// many slow publishers leave room for a fast one.</summary>
    private double FindShareOfRetention(MonotonicTime now) =>
        (HasWindow ? SharedRetention : 1) * ((1.0 / (1 + CountOtherPublishers(now))) + FindOwnPart()) / 2;

    /// <summary>Returns whether the members have no upload to spare for this node's stream.</summary>
    private bool DoMostPublishAsMuch(MonotonicTime now) =>
        2 * CountOtherPublishers(now) >= group.Peers.Members.Count && FindOwnPart() * group.Peers.Members.Count < 2;

    private int CountOtherPublishers(MonotonicTime now) =>
        _store.Origins.Count(log => now - log.Receipts?.RequestedAt < s_publisherMemory);

    /// <summary>Returns the part of the retained rumors that this node has published.</summary>
    private double FindOwnPart() =>
        (double)(_store.FindOrigin(group.Peers.Self)?.RetainedCount ?? 0) / Math.Max(1, _store.Count);

    /// <summary>The place of a rumor in the stream.</summary>
    /// <param name="Before">The number of the rumor before it.</param>
    /// <param name="Amount">How much was published before it.</param>
    /// <param name="Bytes">The same in bytes.</param>
    /// <param name="At">When it was published.</param>
    private readonly record struct Position(ulong Before, double Amount, long Bytes, MonotonicTime At);

    /// <summary>Consecutive rumors for which receipts were requested together.</summary>
    /// <param name="Last">The number of the last one.</param>
    /// <param name="Start">The place of the first one.</param>
    /// <param name="EndBytes">The bytes that were published up to the last one.</param>
    /// <param name="Unconfirmed">How much was under way with the last one.</param>
    /// <param name="Backlog">The same in bytes.</param>
    /// <param name="Requested">When the receipts were requested.</param>
    private readonly record struct Step(
        ulong Last, Position Start, long EndBytes, double Unconfirmed, ProvenRate.Backlog Backlog, MonotonicTime Requested);
}
