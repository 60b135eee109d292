using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Caching;

/// <summary>Knows the other instances, and decides whether this one may serve.</summary>
/// <remarks>
/// <para>Writers wait for an instance that keeps pulling. So it can lack a confirmed write only after its start, after
/// a pause, or if a writer has left it behind. It then <em>awaits</em> a complete answer from the peers in
/// question. A peer that merely falls silent holds up no read.</para>
/// <para>Without a lease, a caller takes a <em>ticket</em>, and waits for complete answers to later pulls. So a slow instance
/// pays a round trip for each call, as the client of a server does, and the others need not wait for it.</para>
/// <para>A <em>recovery</em> follows the start and each pause. It also awaits the instances that the answers name,
/// because the view may lack them yet.</para>
/// </remarks>
/// <param name="copy">This instance's copy.</param>
/// <param name="pageBytes">The size of a page.</param>
/// <param name="promptness">Tells whether silence is evidence.</param>
/// <param name="follow">Starts to pull from a new peer.</param>
internal sealed class PeerRoster(CacheCopy copy, int pageBytes, Promptness promptness, Action<CachePeer> follow)
{
    /// <summary>The ticket of a caller that has not waited, for which only leases count.</summary>
    public const long NoTicket = long.MaxValue;

    private readonly List<CachePeer> _peers = [];

    /// <summary>The members that have no cache of this name, or have closed it.</summary>
    private readonly HashSet<NodeId> _outsiders = [];

    /// <summary>The instances that the recovery has awaited; null outside of one. Each gets one chance, or one that
    /// only others can reach would be awaited for ever.</summary>
    private HashSet<NodeId>? _recovery = [];

    private Search _search;
    private TimeSpan _searchEnd;
    private GroupView? _view;

    /// <summary>How far a recovery has come in finding an instance that has started.</summary>
    private enum Search
    {
        /// <summary>No instance has answered yet. This may be the first.</summary>
        Alone,

        /// <summary>The recovery waits for one, up to <see cref="_searchEnd"/>.</summary>
        Looking,

        Found,
    }

    public IReadOnlyList<CachePeer> Peers => _peers;

    public MarkRetention Marks { get; } = new();

    /// <summary>Gets a number that changes whenever the answers under way no longer prove anything.</summary>
    public int Round { get; private set; }

    /// <summary>Gets the number of the latest pull, which is the ticket of a caller that comes now.</summary>
    public long LastPull { get; private set; }

    /// <summary>Gets whether another instance has ever answered.</summary>
    public bool HasMetOthers { get; private set; }

    /// <summary>Gets whether this instance has had its first copy.</summary>
    public bool HasStarted { get; private set; }

    private TimeSpan Silence => HasStarted ? CacheLimits.Silence : CacheLimits.SilenceAtStart;

    /// <summary>Returns whether this instance has every write that returned before a caller took its ticket.</summary>
    public bool MayServe(long ticket, TimeSpan now)
    {
        if (!HasCaughtUp(now))
        {
            return false;
        }

        foreach (CachePeer peer in _peers)
        {
            if (peer.MayBeAhead(now, promptness) && peer.CompletePull <= ticket)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Returns whether this instance knows the others, and has had all that they had a moment ago.</summary>
    public bool HasCaughtUp(TimeSpan now)
    {
        if (_recovery is not null && _search != Search.Found && now < _searchEnd)
        {
            return false;
        }

        foreach (CachePeer peer in _peers)
        {
            if (peer.Blocks(now))
            {
                return false;
            }
        }

        _recovery = null;
        HasStarted = true;
        return true;
    }

    /// <summary>Returns the number up to which this instance's writes may return.</summary>
    /// <remarks>All instances with a lease must have them. If none has a lease, one of the slow ones must, so that one kill
    /// loses no write.</remarks>
    public long FindConfirmed(TimeSpan now)
    {
        long? byAll = null;
        long? byAnySlow = null;
        foreach (CachePeer peer in _peers)
        {
            Follower follower = peer.Follower;
            if (follower.MayRelyOnLease(now, promptness))
            {
                byAll = Math.Min(byAll ?? long.MaxValue, follower.Confirmed);
            }
            else if (follower.IsLeaseWithheld && IsActive(peer, now))
            {
                byAnySlow = Math.Max(byAnySlow ?? 0, follower.Confirmed);
            }
        }

        return byAll ?? byAnySlow ?? long.MaxValue;
    }

    /// <summary>Returns the instances that have pulled lately.</summary>
    public Peer[] ListActive(TimeSpan now) =>
    [
        .. _peers.Where(peer => IsActive(peer, now)).Select(static peer => peer.Node).Take(CacheLimits.Peers),
    ];

    /// <summary>Returns whether a peer with a larger limit is to be copied from first. After a complete answer, the others
    /// would no longer send what the smaller one has evicted.</summary>
    public bool HasLargerSource(CachePeer peer, TimeSpan now) =>
        _peers.Exists(other => other.Blocks(now) && other.MayHoldMoreThan(peer, now));

    /// <summary>Returns the peer of a node, and adds it if it is new.</summary>
    public CachePeer Meet(Peer node, TimeSpan now)
    {
        if (_peers.Find(one => one.Node.Id == node.Id) is not { } peer)
        {
            peer = new CachePeer(node, new Follower(copy, pageBytes), now);
            _peers.Add(peer);
            _outsiders.Remove(node.Id);
            follow(peer);
        }

        if (_recovery?.Add(node.Id) == true)
        {
            Await(peer, now);
        }

        return peer;
    }

    public void OnView(GroupView view, TimeSpan now)
    {
        if (view != _view)
        {
            _view = view;
            _outsiders.RemoveWhere(id => !view.Contains(id));
            foreach (Member member in view.Members.Where(one => one.Id != copy.Self && !_outsiders.Contains(one.Id)))
            {
                Meet(member.ToPeer(), now);
            }
        }
    }

    public void GiveUpSilent(TimeSpan now) =>
        _peers.FindAll(peer => peer.IsExpected && IsSilent(peer, now)).ForEach(peer => GiveUp(peer, now));

    public void OnPause(TimeSpan since, TimeSpan now)
    {
        Round++;
        _recovery = [];
        if (now - since >= CacheLimits.Memory && _peers.Count > 0)
        {
            // The others may have forgotten removals.
            copy.Clear();
            _peers.ForEach(static peer => peer.Rewind());
        }

        foreach (CachePeer peer in _peers)
        {
            if (IsAnswering(peer, since) || since - peer.Follower.PulledAt < CacheLimits.Silence)
            {
                _recovery.Add(peer.Node.Id);
                Await(peer, now);
            }
        }

        if (_recovery.Count > 0 && now - since > CacheLimits.Silence)
        {
            // All may have been replaced meanwhile, by instances that the node has yet to find.
            _search = Search.Looking;
            _searchEnd = now + CacheLimits.Search;
        }
    }

    public Pull CreatePull(CachePeer target, bool isLeaving, TimeSpan now)
    {
        bool isInStep = target.IsInStep && !target.IsComparisonDue;
        target.IsComparisonDue = false;
        target.Follower.OnRequest();
        IEnumerable<WriterProgress> known = _peers.Select(
            peer => new WriterProgress(peer.Node.Id, copy.Writers.KnownOf(peer.Node.Id), peer.LeaseEnd > now));
        known = isInStep
            ? known.Append(new WriterProgress(copy.Self, copy.Written, HasLease: true))
            : known.Concat(copy.Writers.Known.Select(static one => new WriterProgress(one.Writer, one.Number)));
        LastPull++;
        return new Pull(target.Cursor, target.Offset, isInStep, isLeaving, [.. known.Take(CacheLimits.Writers)]);
    }

    /// <summary>Adds to a page what the asker needs to know of this instance's memory, unless it knows that.</summary>
    public Page AddMemory(Page page, Pull pull, TimeSpan now) => pull.IsInStep && page.Evicted.Count == 0
        ? page
        : page with { BytesLimit = copy.Log.BytesLimit, AbsenceAge = Marks.FindAbsenceAge(_peers, now) };

    /// <summary>Handles a page that the copy has taken.</summary>
    public void OnPage(CachePeer peer, Pull pull, Page page, long pullNumber, TimeSpan sentAt, TimeSpan now)
    {
        if (!pull.IsInStep)
        {
            peer.BytesLimit = page.BytesLimit;
            Marks.OnPage(page, now);
            UpdateSmallestLimit();
        }

        HasMetOthers = true;
        if (page.HasStarted)
        {
            _search = Search.Found;
        }
        else if (_search == Search.Alone)
        {
            // New instances can join each other a moment before they meet the running ones.
            _search = Search.Looking;
            _searchEnd = now + CacheLimits.Gathering;
        }

        foreach (Peer named in page.Peers.Where(one => _recovery is not null && one.Id != copy.Self))
        {
            Meet(named, now);
        }

        if (!peer.IsInStep && !page.IsBehind)
        {
            // The peer has served on without this instance, whose writes must wait for it from now on.
            peer.Follower.LeaseEnd = now + CacheLimits.Lease;
        }

        peer.HasEnded = false;
        peer.IsInStep = page.IsComplete;
        if (page.IsTrickle)
        {
            // Without a lease, such a link counts as cut. Otherwise one instance could hold up the callers of all.
            return;
        }

        peer.SilentSince = now;
        if (page.IsComplete)
        {
            peer.CompletePull = pullNumber;
            peer.CompleteAt = sentAt;
        }

        if (page.IsLease)
        {
            peer.Standing = PeerStanding.Trusted;
            peer.LeaseEnd = sentAt + CacheLimits.Lease;
        }
        else
        {
            peer.Standing = page.IsComplete ? PeerStanding.Withholding : PeerStanding.Awaited;
        }
    }

    /// <summary>Handles a failed pull.</summary>
    /// <returns>Whether to try again. If not, the peer is removed.</returns>
    public bool OnFailure(CachePeer peer, CallResult result, bool isPortClosed, TimeSpan now)
    {
        if (peer.IsInStep)
        {
            // The peer's last changes may come through others, but only a comparison records that this copy has them.
            _peers.ForEach(static other => other.IsComparisonDue = true);
        }

        peer.IsInStep = false;
        peer.HasEnded = isPortClosed;
        if (isPortClosed)
        {
            peer.Follower.LeaseEnd = default;
        }

        // "No such method" can arrive after the first pull of an instance that was just starting.
        bool hasNoCache = result is CallResult.UnknownMethod or CallResult.UnknownService && peer.Follower.PulledAt is null;

        // An awaited peer keeps its time: after a pause, the view is old, and so may be the end of a connection.
        bool isExpected = peer.IsExpected || now - peer.Follower.PulledAt < CacheLimits.Lease;
        bool isLost = result is CallResult.Unreachable or CallResult.TimedOut && _view?.Contains(peer.Node.Id) != true
            && (isPortClosed || !isExpected);
        if (isLost || result == CallResult.Stopping)
        {
            GiveUp(peer, now);
        }

        if (hasNoCache && _search == Search.Alone && !HasStarted)
        {
            // It may be a new instance that has just joined, and whose first pull follows in a moment.
            _searchEnd = now + CacheLimits.Tick;
        }

        if (hasNoCache || result == CallResult.Stopping)
        {
            _outsiders.Add(peer.Node.Id);
        }
        else if (!isLost || peer.Follower.LeaseEnd > now)
        {
            // A member can be declared dead sooner than its lease ends.
            return true;
        }
        else if (!isPortClosed)
        {
            Marks.OnVanished(now);
        }

        _peers.Remove(peer);
        UpdateSmallestLimit();
        return false;
    }

    /// <summary>Stops serving until a peer has answered completely, or is silent.</summary>
    public static void Await(CachePeer peer, TimeSpan now)
    {
        peer.IsInStep = false;
        peer.LeaseEnd = default;
        peer.CompletePull = 0;
        peer.Standing = PeerStanding.Awaited;
        peer.SilentSince = now;
    }

    private static bool IsAnswering(CachePeer peer, TimeSpan at) => peer.Standing switch
    {
        PeerStanding.Trusted => at - peer.SilentSince < CacheLimits.Lease,
        PeerStanding.GivenUp => false,
        _ => true,
    };

    private static bool IsActive(CachePeer peer, TimeSpan now) =>
        !peer.HasEnded && now - peer.Follower.PulledAt < CacheLimits.Lease;

    private void UpdateSmallestLimit() =>
        copy.SmallestLimit = _peers.Select(static peer => peer.BytesLimit ?? 0).Where(static limit => limit > 0).Append(copy.Log.BytesLimit).Min();

    private bool IsSilent(CachePeer peer, TimeSpan now) =>
        peer.IsFollowed && now - peer.SilentSince >= Silence && !promptness.Pace.Explains(now - peer.SilentSince);

    private void GiveUp(CachePeer peer, TimeSpan now)
    {
        bool hasBlocked = peer.MayBeAhead(now, promptness);
        peer.Standing = PeerStanding.GivenUp;
        if (!hasBlocked)
        {
            return;
        }

        // Only the others have the peer's last writes now, and may have got them after their answers.
        Round++;
        foreach (CachePeer other in _peers)
        {
            if (other.Standing == PeerStanding.Withholding)
            {
                // Each caller asks it, but not while its last lease runs.
                other.LeaseEnd = default;
            }
            else if (!other.Blocks(now) && IsAnswering(other, now))
            {
                Await(other, now);
            }
        }
    }
}
