using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Requests receipts for this node's rumors, and knows what each member has confirmed and which members are
/// still awaited.</summary>
/// <remarks>
/// A member is silent if it sends nothing for a number of checks although most others have answered. If most are
/// late, that is congestion, and no member is silent. Checks are counted instead of time, so that a pause of this
/// process does not make all others look silent.
/// <para>Which members are slow is for membership to say. They are awaited, but do not set the pace.</para>
/// </remarks>
internal sealed class MemberReceipts(GroupScope group)
{
    /// <summary>The number of checks after which a member is silent.</summary>
    public const int SilentChecks = 8;

    /// <summary>The check of the first repeated request, as the request or its receipt may be lost. The next ones
    /// follow at doubled distances.</summary>
    private const int FirstReminder = SilentChecks / 2;

    /// <summary>The same in congestion, where more requests would add to the load. A member that has never answered by
    /// then is taken for one of version 0.1, which has no receipts.</summary>
    private const int FirstReminderInCongestion = 4 * SilentChecks;

    /// <summary>For how many checks other messages excuse a missing receipt. A request can wait in a busy member's queue
    /// for a second, but a member that sends and receives nothing must not block the rest.</summary>
    private const int ExcusedChecks = 8 * SilentChecks;

    /// <summary>With so few other members there is no majority, and a frozen one must not block the rest.</summary>
    private const int FewMembers = 2;

    /// <summary>For how many checks a slow member must be behind most others before the stream treats it so.</summary>
    private const int TrailingChecks = 2;

    /// <summary>A member with a thin upload seems prompt as long as it does not forward.</summary>
    private static readonly TimeSpan s_slowMemory = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_probation = TimeSpan.FromSeconds(1);

    private readonly RumorStore _store = group.Store;
    private ulong _requested;
    private MonotonicTime _remindedAt;
    private int _awaited;
    private int _congestedChecks;
    private int _unansweredChecks;

    /// <summary>Gets the time after which a receipt counts as lost, or its request does.</summary>
    public static TimeSpan LongestWait { get; } = TimeSpan.FromSeconds(30);

    /// <summary>Gets the end of the latest step that half of the awaited members have confirmed.</summary>
    public ulong ConfirmedByHalf { get; private set; }

    /// <summary>Gets the number that all awaited members have confirmed.</summary>
    public ulong ConfirmedByAll { get; private set; }

    /// <summary>Gets the number that all awaited members but the slow ones have confirmed.</summary>
    public ulong ConfirmedByPrompt { get; private set; }

    /// <summary>Gets how many awaited members have not confirmed all that half of them have.</summary>
    public int Trailing { get; private set; }

    /// <summary>Gets the highest number that any member has confirmed.</summary>
    public ulong ConfirmedByAny { get; private set; }

    /// <summary>Gets a value indicating whether a member in view is known to send receipts.</summary>
    public bool CanAnyConfirm { get; private set; }

    /// <summary>Gets a value indicating whether a member has become slow at the last check.</summary>
    public bool IsAnyNewlySlow { get; private set; }

    /// <summary>Gets a value indicating whether any member is awaited.</summary>
    public bool IsAnyAwaited => _awaited > 0;

    /// <summary>Gets a value indicating whether an awaited member was silent at the last check.</summary>
    public bool IsAnySilent { get; private set; }

    /// <summary>Gets a value indicating whether the receipt of an awaited member was overdue at the last
    /// check.</summary>
    public bool IsAnyOverdue { get; private set; }

    private GossipMembers Members => group.Peers.Members;

    private OriginLog Own => _store.FindOrigin(group.Peers.Self)!;

    /// <summary>Requests receipts from all members that give them.</summary>
    /// <param name="before">The end of the step before. A new member owes nothing older.</param>
    /// <param name="bytes">The bytes of the step.</param>
    /// <param name="now">The time.</param>
    public void Request(ulong before, long bytes, MonotonicTime now)
    {
        for (int member = 0; member < Members.Count; member++)
        {
            ref StreamPeer peer = ref Members.StreamOf(member);
            peer.AdvancedAt = peer.Confirmed < _requested ? peer.AdvancedAt : now;
            peer.Confirmed = Members.GivesReceipts(member) ? peer.Confirmed ?? before : null;
            peer.OwedBytes = peer.Confirmed is null ? 0 : (peer.Confirmed < _requested ? peer.OwedBytes : 0) + bytes;
        }

        group.Node.Window.OnRequested(group.Peers);
        _requested = _store.Published;
        for (int member = 0; member < Members.Count; member++)
        {
            SendRequest(member, now);
        }
    }

    /// <summary>Treats members that return after they were declared dead as left behind. They first fetch what they
    /// have missed, and new rumors that they miss wait behind that.</summary>
    public void OnJoined(IReadOnlyList<Member> joined, MonotonicTime now)
    {
        foreach (Member member in joined)
        {
            if (group.Peers.HasFailed(member.Id) && group.Peers.Find(member.Id) is >= 0 and int index)
            {
                Members.StreamOf(index).ReturningUntil = now + s_probation;
            }
        }
    }

    /// <summary>Records a receipt. One that repeats its number shows that the member is still at work.</summary>
    /// <param name="member">The member.</param>
    /// <param name="receipt">Its receipt.</param>
    /// <param name="lagChecks">For how many checks the slowest member has lagged.</param>
    /// <param name="now">The time.</param>
    public void Receive(int member, Receipt receipt, int lagChecks, MonotonicTime now)
    {
        ref StreamPeer peer = ref Members.StreamOf(member);
        peer.KnowsStreams = true;
        if (!peer.HasAnswered)
        {
            peer.HasAnswered = true;
            peer.IsLeftBehind = now < peer.ReturningUntil;
            peer.KeepsUpSince = now;
        }

        if (peer.SilentChecks >= SilentChecks || now - peer.AdvancedAt >= LongestWait)
        {
            peer.KeepsUpSince = now;
        }

        // A member that works through a queue has a longer round trip, and so more time for its next receipt.
        peer.SilentChecks = peer.IsAwaited && peer.Confirmed < ConfirmedByHalf
            ? Math.Min(peer.SilentChecks, -lagChecks)
            : 0;
        peer.HeardAtCheck = 0;
        if (receipt.Last == 0 && peer.Confirmed < _requested)
        {
            // It has answered the query that it got in place of the request.
            SendRequest(member, now);
        }
        else if (receipt.Last > peer.Reached && receipt.Last <= _store.Published)
        {
            (peer.Reached, peer.AdvancedAt) = (receipt.Last, now);
            Confirm(member, receipt.Last, now);
            peer.IsLeftBehind = peer.IsLeftBehind && now - peer.KeepsUpSince < s_probation;
            group.Node.Confirming.Mark(Members[member].Id, now);
            ConfirmedByAny = Math.Max(ConfirmedByAny, receipt.Last);
            if (peer.Confirmed >= ConfirmedByHalf)
            {
                peer.TrailingChecks = 0;
            }
        }
    }

    /// <summary>Records that a member has sent something, so that it is slow and not silent.</summary>
    public void OnHeard(int member)
    {
        ref StreamPeer peer = ref Members.StreamOf(member);
        if (peer is { KnowsStreams: true, SilentChecks: > 0 and <= ExcusedChecks } && !Members.IsSuspected(member))
        {
            peer.HeardAtCheck = peer.SilentChecks;
        }
    }

    /// <summary>Returns whether a member confirms about as soon as the others, so that they can depend on it.</summary>
    public bool KeepsUp(int member, MonotonicTime now) =>
        Members.StreamOf(member) is { IsAwaited: true, SilentChecks: < FirstReminder } peer && now >= peer.SlowUntil
        && !Members.IsSuspected(member);

    /// <summary>Returns whether a member that is still heard has not confirmed a rumor.</summary>
    public bool IsOwed(ulong sequence, MonotonicTime now)
    {
        for (int member = 0; member < Members.Count; member++)
        {
            if (IsOwedBy(member, sequence, now))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Repeats the requests that have long been open. They may have been lost, and members trust only an origin that
    /// they hear to keep its rumors.</summary>
    public void RemindOfOld(MonotonicTime now)
    {
        TimeSpan pause = group.Settings.Retention / 4;
        if (_requested == 0 || now - _remindedAt < pause)
        {
            return;
        }

        _remindedAt = now;
        for (int member = 0; member < Members.Count; member++)
        {
            if (IsOwedBy(member, _requested, now) && now - Members.StreamOf(member).AdvancedAt >= pause)
            {
                SendRequest(member, now);
            }
        }
    }

    /// <summary>Returns whether half of the awaited members have confirmed a step, and one in each other zone, and
    /// remembers that.</summary>
    /// <param name="last">The end of the step.</param>
    /// <param name="excusesSlow">Whether fewer are enough if all the others are slow.</param>
    /// <param name="now">The time.</param>
    public bool TryPass(ulong last, bool excusesSlow, MonotonicTime now)
    {
        int confirming = 0;
        for (int member = 0; member < Members.Count; member++)
        {
            confirming += Members.StreamOf(member) is { IsAwaited: true } peer && peer.Confirmed >= last ? 1 : 0;
        }

        if (2 * confirming < _awaited && !(excusesSlow && confirming > 0 && IsOwedOnlyBySlow(last)))
        {
            return false;
        }

        if (Members.Zones is { } zones && IsAnyBehindItsLink(zones, last, now))
        {
            return false;
        }

        (ConfirmedByHalf, Trailing, _congestedChecks) = (last, _awaited - confirming, 0);
        return true;
    }

    /// <summary>Finds the slowest members after any change, and tells the store which rumors they need.</summary>
    public void Update(MonotonicTime now)
    {
        bool doAllConfirm = true;
        CanAnyConfirm = false;
        ConfirmedByPrompt = _requested;
        Trailing = 0;
        (_awaited, ConfirmedByAll, _store.NeededAfter) = (0, _requested, ulong.MaxValue);
        for (int member = 0; member < Members.Count; member++)
        {
            ref StreamPeer peer = ref Members.StreamOf(member);
            doAllConfirm &= peer.HasAnswered || member == Members.SelfIndex;
            CanAnyConfirm |= peer.Confirmed is not null && (peer.KnowsStreams || peer.HasSentFloors);
            if (peer is { KnowsStreams: true, Confirmed: { } needsAfter })
            {
                _store.NeededAfter = Math.Min(_store.NeededAfter, needsAfter);
            }

            if (peer is { IsAwaited: true, Confirmed: { } confirmed })
            {
                ConfirmedByAll = Math.Min(ConfirmedByAll, confirmed);
                _awaited++;
                Trailing += confirmed < ConfirmedByHalf ? 1 : 0;
                if (now >= peer.SlowUntil)
                {
                    ConfirmedByPrompt = Math.Min(ConfirmedByPrompt, confirmed);
                }
            }
        }

        Own.Confirmed = doAllConfirm ? ConfirmedByAll : Own.Confirmed;
    }

    /// <summary>Counts a check for each member that owes a receipt, and repeats overdue requests.</summary>
    /// <param name="mayBeUploading">Whether the oldest step under way may still stand in this node's own queue.</param>
    /// <param name="now">The time.</param>
    /// <returns>Whether a member may become silent at a later check.</returns>
    public bool Check(bool mayBeUploading, MonotonicTime now)
    {
        // Without a majority to compare with, only time shows silence, and this node may be the one that is late.
        bool judgesAlone = _awaited <= FewMembers && !group.Node.IsLate();
        bool isAnyOpen = false;
        (IsAnySilent, IsAnyOverdue) = (false, false);
        IsAnyNewlySlow = false;
        _congestedChecks += ConfirmedByHalf < _requested && !mayBeUploading ? 1 : 0;
        for (int member = 0; member < Members.Count; member++)
        {
            ref StreamPeer peer = ref Members.StreamOf(member);
            if (!(peer.Confirmed < _requested))
            {
                continue;
            }

            if (peer.Confirmed < ConfirmedByHalf)
            {
                OnTrailing(member, now);
            }

            bool isOverdue = peer.Confirmed < ConfirmedByHalf
                || (!mayBeUploading && (judgesAlone || Members.IsSuspected(member)))
                || (!peer.HasAnswered && _congestedChecks >= FirstReminderInCongestion)
                || now - peer.AdvancedAt >= LongestWait;
            peer.SilentChecks += isOverdue ? 1 : 0;
            bool isReminded = isOverdue
                ? IsReminderDue(peer.SilentChecks, FirstReminder)
                : IsReminderDue(_congestedChecks, FirstReminderInCongestion);
            if (isReminded && peer.IsAwaited)
            {
                SendRequest(member, now);
            }

            IsAnySilent |= peer.IsAwaited && IsSilent(peer, now);
            IsAnyOverdue |= peer.IsAwaited && isOverdue;
            isAnyOpen |= peer.SilentChecks - peer.HeardAtCheck < SilentChecks;
        }

        return isAnyOpen;
    }

    /// <summary>Repeats the requests now and then, at a check while this node waits for any member's receipt. They may
    /// have been lost, and members that were left behind get no other reminder.</summary>
    public void RemindAll(MonotonicTime now)
    {
        if (++_unansweredChecks % FirstReminderInCongestion != 0)
        {
            return;
        }

        for (int member = 0; member < Members.Count; member++)
        {
            SendRequest(member, now);
        }
    }

    /// <summary>Stops to await the silent members until they have kept up for a while. One whose request still
    /// stands in this node's queue is not silent. Several that may share a full link count as slow instead, so that their
    /// lag stays limited, and so does one that fetches large payloads.</summary>
    public void LeaveSilentBehind(MonotonicTime now)
    {
        IsAnySilent = false;
        int behindLink = 0;
        for (int member = 0; member < Members.Count; member++)
        {
            if (MayBeBehindLink(member, now))
            {
                behindLink++;
            }
        }

        for (int member = 0; member < Members.Count; member++)
        {
            ref StreamPeer peer = ref Members.StreamOf(member);
            if (!(peer.Confirmed < _requested && IsSilent(peer, now))
                || (group.ReadQueue(member) is { OfShort: >= 1 } fill && group.Drains(member, fill, now)))
            {
                continue;
            }

            // It withholds its receipts on purpose while too much waits for those payloads.
            bool isFetching = group.Node.Payloads.IsAwaiting(Members[member].Id, now);
            if (isFetching)
            {
                peer.AdvancedAt = now;
            }

            if (isFetching || (behindLink > 1 && MayBeBehindLink(member, now)))
            {
                peer.SlowUntil = MonotonicTime.Max(peer.SlowUntil, now + SharedWindow.LongestPause);
            }
            else
            {
                peer.IsLeftBehind = true;
            }
        }
    }

    /// <summary>Forgets what members owe.</summary>
    public void Clear()
    {
        for (int member = 0; member < Members.Count; member++)
        {
            ref StreamPeer peer = ref Members.StreamOf(member);
            (peer.Confirmed, peer.OwedBytes) = (null, 0);
        }

        group.Node.Window.Remove(group.Peers);
        (IsAnySilent, _store.NeededAfter) = (false, ulong.MaxValue);
    }

    private static bool IsReminderDue(int checks, int first) => checks >= first && int.IsPow2(checks);

    private static bool IsSilent(in StreamPeer peer, MonotonicTime now) =>
        peer.SilentChecks - peer.HeardAtCheck >= SilentChecks || now - peer.AdvancedAt >= LongestWait;

    /// <remarks>That includes a member that has never sent a receipt. On a full link, the first request can wait for
    /// minutes behind the rumors of other groups.</remarks>
    private bool IsOwedBy(int member, ulong sequence, MonotonicTime now) =>
        Members.StreamOf(member) is var peer && peer.Confirmed < Math.Min(sequence, _requested)
        && (now - peer.AdvancedAt) / QueuedStreams.Patience < group.Settings.Retention
        && group.IsInTouch(Members[member].Id, now);

    private void Confirm(int member, ulong last, MonotonicTime now)
    {
        ref StreamPeer peer = ref Members.StreamOf(member);
        if (peer.Confirmed is not { } before)
        {
            return;
        }

        peer.Confirmed = Math.Max(before, last);
        long bytes = last >= _requested ? peer.OwedBytes
            : (long)(peer.OwedBytes * ((double)(peer.Confirmed.Value - before) / Math.Max(1, _requested - before)));
        peer.OwedBytes -= bytes;
        group.Node.Window.OnConfirmed(Members[member].Id, bytes, now);
    }

    /// <summary>Returns whether a member trails the others, but is still heard, or has not had the time to
    /// show that.</summary>
    private bool MayBeBehindLink(int member, MonotonicTime now)
    {
        StreamPeer peer = Members.StreamOf(member);
        TimeSpan standstill = now - peer.AdvancedAt;
        if (!peer.IsAwaited || peer.Confirmed >= ConfirmedByHalf || standstill >= LongestWait)
        {
            return false;
        }

        return group.Node.Window.MayBeBehindLink(Members[member].Id, standstill, peer.KnowsStreams, Members.IsSuspected(member), now);
    }

    private bool IsAnyBehindItsLink(ZoneMap zones, ulong last, MonotonicTime now) =>
        zones.Far.Any(zone => IsBehindItsLink(zone, last, now));

    /// <summary>Returns whether the link to a zone holds a step up. Only several members show that, because a single one
    /// may be slow itself. A zone that stands still may be gone, so it counts only until its first suspicion.</summary>
    private bool IsBehindItsLink(NodeId[] zone, ulong last, MonotonicTime now)
    {
        int owing = 0;
        bool isAnySuspected = false;
        bool isAnyAdvancing = false;
        foreach (NodeId id in zone)
        {
            int member = Members.IndexOf(id);
            StreamPeer peer = Members.StreamOf(member);
            if (peer.Reached >= last)
            {
                return false;
            }

            owing += peer.IsAwaited ? 1 : 0;
            isAnySuspected |= Members.IsSuspected(member);
            isAnyAdvancing |= now - peer.AdvancedAt < s_probation;
        }

        return owing > 1 && (isAnyAdvancing || !isAnySuspected);
    }

    private bool IsOwedOnlyBySlow(ulong last)
    {
        for (int member = 0; member < Members.Count; member++)
        {
            if (Members.StreamOf(member) is { IsAwaited: true } peer && peer.Confirmed < last
                && !group.Node.IsSlow(Members[member].Id))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Adopts membership's opinion of a member that is behind most others. Probes also wait behind this node's
    /// own stream, and then make its first receivers seem slow. But those are not behind.</summary>
    private void OnTrailing(int member, MonotonicTime now)
    {
        ref StreamPeer peer = ref Members.StreamOf(member);
        peer.TrailingChecks++;
        if (peer.TrailingChecks >= TrailingChecks && group.Node.IsSlow(Members[member].Id))
        {
            IsAnyNewlySlow |= now >= peer.SlowUntil;
            peer.SlowUntil = now + s_slowMemory;
        }
    }

    private void SendRequest(int member, MonotonicTime now)
    {
        ref StreamPeer peer = ref Members.StreamOf(member);
        if (peer is { KnowsStreams: true, Confirmed: { } confirmed })
        {
            // What this node cannot send any more is not worth waiting for.
            peer.Confirmed = Math.Max(confirmed, Own.RetainedCount > 0 ? Own.Oldest - 1 : _store.Published);
            ulong after = Math.Min(peer.Confirmed.Value, _requested);
            group.Effects.Send(member, new ReceiptRequest(group.Peers.Group, after, _requested, Own.Confirmed));
        }
        else if (peer.Confirmed is not null)
        {
            group.Effects.QueryStreams(member, now);
        }
    }
}
