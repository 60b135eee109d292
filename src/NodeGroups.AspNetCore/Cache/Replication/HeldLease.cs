using NodeGroups.Protocol;

namespace NodeGroups.Caching;

/// <summary>The lease that this instance holds from a peer: while it lasts, no write of that peer returns before this instance
/// has it. Without it, the peer's <see cref="PeerStanding"/> says what a caller has to wait for.</summary>
/// <param name="host">Tells whether silence is evidence.</param>
/// <param name="metAt">When this instance has met the peer, whose writes wait from then on as if it had given a lease.</param>
internal sealed class HeldLease(ICacheHost host, TimeSpan metAt)
{
    private readonly TimeSpan _metAt = metAt;
    private TimeSpan _end;

    /// <summary>When the lease has surely ended at the peer, which counts it from its answer.</summary>
    private TimeSpan _endAtPeer;

    /// <summary>The number of the last pull that had a complete answer; 0 if none counts.</summary>
    private long _completePull;

    /// <summary>A peer that is not asked is not silent.</summary>
    private bool _isAsked;

    public PeerStanding Standing { get; private set; }

    /// <summary>Gets when the peer last answered, was met, or began to be awaited.</summary>
    public TimeSpan SilentSince { get; private set; } = metAt;

    /// <summary>Gets whether callers wait for the peer until it answers or is abandoned.</summary>
    public bool IsExpected => Standing is PeerStanding.Awaited or PeerStanding.Withholding;

    public bool IsValid(TimeSpan now) => _end > now;

    /// <summary>Returns whether the peer's writes may still wait for this instance because of its last lease.</summary>
    public bool MayBindPeer(TimeSpan now) => _endAtPeer > now;

    /// <summary>Returns whether a write of the peer has waited for this instance: by a lease, or because they had just met.</summary>
    public bool Covers(TimeSpan writtenAt, TimeSpan now) => IsValid(now) || (writtenAt >= _metAt && now - _metAt < CacheLimits.Lease);

    /// <summary>Returns what a caller has to wait for, so that it sees every write that the peer has confirmed.</summary>
    public CallerNeed FindNeed(TimeSpan now)
    {
        if (IsValid(now))
        {
            return CallerNeed.Nothing;
        }

        TimeSpan silence = now - TimeSpan.Max(_metAt, _end - CacheLimits.Lease);
        return Standing switch
        {
            PeerStanding.Awaited => CallerNeed.CatchUp,
            PeerStanding.Withholding => CallerNeed.LaterAnswer,
            PeerStanding.Trusted when silence >= CacheLimits.Lease && !IsEvidence(silence) => CallerNeed.LaterAnswer,
            _ => CallerNeed.Nothing,
        };
    }

    /// <summary>Returns whether a pull that was sent after a caller took its ticket has had a complete answer.</summary>
    public bool HasAnswerAfter(long ticket) => _completePull > ticket;

    /// <summary>Returns whether an expected peer has been silent for so long that this instance serves without it.</summary>
    public bool IsOverdue(TimeSpan limit, TimeSpan now) => IsExpected && now - SilentSince >= limit && IsEvidence(now - SilentSince);

    /// <summary>Returns whether the peer was neither silent nor abandoned at a time.</summary>
    public bool WasInContact(TimeSpan at) => IsExpected || (Standing == PeerStanding.Trusted && at - SilentSince < CacheLimits.Lease);

    public void OnPullsStarted(TimeSpan now) => (_isAsked, SilentSince) = (true, now);

    public void OnPullsStopped() => _isAsked = false;

    /// <summary>Takes an answer. A lease counts from the sending of its pull, so it ends here before it ends at the peer.</summary>
    public void OnPage(OpenPull pull, Page page, TimeSpan now)
    {
        SilentSince = now;
        if (page.IsComplete)
        {
            _completePull = pull.Number;
        }

        if (page.IsLease)
        {
            Standing = PeerStanding.Trusted;
            _end = pull.SentAt + CacheLimits.Lease;
            _endAtPeer = now + CacheLimits.Lease;
        }
        else
        {
            Standing = page.IsComplete ? PeerStanding.Withholding : PeerStanding.Awaited;
        }
    }

    /// <summary>Forgets the lease and all answers so far.</summary>
    public void Await(TimeSpan now)
    {
        Standing = PeerStanding.Awaited;
        SilentSince = now;
        _end = default;
        _completePull = 0;
    }

    /// <summary>Ends the last lease of a peer that withholds further ones, so that each caller asks it from now on.</summary>
    public void Surrender() => _end = default;

    public void Abandon() => Standing = PeerStanding.Abandoned;

    /// <summary>The peer only seems silent if its answer may be waiting in this process.</summary>
    private bool IsEvidence(TimeSpan silence) => _isAsked && !host.Pace.Explains(silence);
}
