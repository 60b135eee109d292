using NodeGroups.Protocol;

namespace NodeGroups.Caching;

/// <summary>Another instance. This one pulls from its <see cref="Log"/> and holds its lease, and it pulls from this one as a
/// <see cref="Follower"/> and is granted a lease.</summary>
internal sealed class CachePeer(Peer node, CacheCopy copy, int pageBytes, ICacheHost host, TimeSpan metAt)
{
    private readonly TimeSpan _metAt = metAt;

    public Peer Node => node;

    public PeerLog Log { get; } = new(copy);

    public HeldLease Held { get; } = new(host, metAt);

    public Follower Follower { get; } = new(copy, pageBytes);

    public GrantedLease Granted { get; } = new(host);

    public PullStep NextPull { get; private set; }

    /// <summary>Gets the peer's limit; null before its first answer, and 0 for an instance of 0.1.1752.</summary>
    public long? BytesLimit { get; private set; }

    /// <summary>Gets whether the peer had its first copy when it first answered; null until then.</summary>
    public bool? HadStarted { get; private set; }

    /// <summary>Gets whether the peer's last answer has said that this instance is slow.</summary>
    public bool FindsThisSlow { get; private set; }

    /// <summary>Gets whether the last pull has found the peer's port closed.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>Gets the later of the peer's last answer and its last pull.</summary>
    public TimeSpan HeardAt => TimeSpan.Max(Held.SilentSince, Follower.PulledAt ?? TimeSpan.MinValue);

    /// <summary>Returns whether the peer was met a moment ago, and has not said that it had its first copy by then.</summary>
    public bool MayBeStarting(TimeSpan now) => HadStarted != true && now - _metAt < CacheLimits.SilenceAtStart;

    /// <summary>Returns whether the peer runs, and has pulled within a lease.</summary>
    public bool IsPulling(TimeSpan now) => !HasEnded && now - Follower.PulledAt < CacheLimits.Lease;

    /// <summary>Returns whether the peer has a larger limit than another, or its first answer is still due.</summary>
    public bool MayHoldMoreThan(CachePeer other, TimeSpan now) =>
        BytesLimit is null ? other.BytesLimit is not null && now - _metAt < CacheLimits.Lease : BytesLimit > other.BytesLimit;

    /// <summary>Takes the answer to a pull.</summary>
    /// <returns>False if it does not continue the last one, and so counts as a failure.</returns>
    public bool TryTake(OpenPull pull, Page page, TimeSpan now)
    {
        bool wasInStep = Log.IsInStep;
        if (!Log.TryTake(pull, page, now))
        {
            return false;
        }

        HasEnded = false;
        HadStarted ??= page.HasStarted;
        FindsThisSlow = page.FindsAskerSlow;
        BytesLimit = pull.Request.IsInStep ? BytesLimit : page.BytesLimit;
        if (!wasInStep && !page.IsBehind)
        {
            // The peer has served on without this instance, as during its pause, so writes must wait for it from now on.
            Granted.Assume(now);
        }

        // Without a lease, such a link counts as cut. Otherwise one instance could hold up the callers of all.
        if (!page.IsTrickle)
        {
            Held.OnPage(pull, page, now);
        }

        if (Held.FindNeed(now) == CallerNeed.CatchUp)
        {
            NextPull = PullStep.InTurn;
        }
        else
        {
            // Until a withheld lease has run out, the peer's writes wait for the pull that confirms them.
            bool isAwaited = page.Parts.Count > 0 && Held.MayBindPeer(now);
            NextPull = Held.Standing == PeerStanding.Withholding && !isAwaited ? PullStep.OnDemand : PullStep.AtOnce;
        }

        return true;
    }

    public void OnFailure(bool isPortClosed)
    {
        Log.FallOutOfStep();
        NextPull = PullStep.AtTick;
        HasEnded = isPortClosed;
        if (isPortClosed)
        {
            Granted.Revoke();
        }
    }

    /// <summary>Ends the rest between two pulls.</summary>
    public void OnTick() => NextPull = NextPull is PullStep.AtTick or PullStep.OnDemand ? PullStep.AtOnce : NextPull;

    /// <summary>Lets the next pull go at once, because the last answer has come too late to count.</summary>
    public void RepeatPull() => NextPull = PullStep.AtOnce;

    public void OnPullsStarted(TimeSpan now)
    {
        NextPull = PullStep.AtOnce;
        Held.OnPullsStarted(now);
    }

    public void OnPullsStopped(TimeSpan now)
    {
        NextPull = NextPull == PullStep.Never ? PullStep.Never : PullStep.AtStart;
        Held.OnPullsStopped();
        Await(now);
    }

    public void OnRemoved() => NextPull = PullStep.Never;

    /// <summary>Stops serving until the peer has answered completely, or is abandoned.</summary>
    public void Await(TimeSpan now)
    {
        Log.FallOutOfStep();
        Held.Await(now);
    }
}
