namespace NodeGroups.Caching;

/// <summary>The lease that this instance has granted to a peer: while it binds, no write returns before that peer has it.</summary>
/// <param name="host">Tells whether silence is evidence.</param>
internal sealed class GrantedLease(ICacheHost host)
{
    private TimeSpan _end;
    private TimeSpan _backlogEnd;

    /// <summary>Gets whether the peer's last complete answer was no lease.</summary>
    public bool IsWithheld { get; private set; }

    public bool IsValid(TimeSpan now) => _end > now;

    /// <summary>Returns whether the lease is valid, or has only ended because the peer's pull may be waiting in this process.
    /// The peer then finds this instance silent, and serves without a lease.</summary>
    public bool Binds(TimeSpan now) =>
        IsValid(now) || (_end != default && !IsWithheld && host.Pace.Explains(now - _end + CacheLimits.Lease));

    /// <summary>Returns whether the peer may hold a lease that did not come with all waiting writes.</summary>
    public bool IsInBacklog(TimeSpan now) => _backlogEnd > now;

    /// <summary>Grants the lease with a complete answer.</summary>
    public void Grant(TimeSpan now) => (_end, IsWithheld) = (now + CacheLimits.Lease, false);

    /// <summary>Renews the lease with an incomplete answer, so that a burst delays its writers, and no readers.</summary>
    public void RenewInBacklog(TimeSpan now) => _end = _backlogEnd = now + CacheLimits.Lease;

    /// <summary>Lets writes wait for a peer that has served without a lease, until it has had the time to ask for one.</summary>
    public void Assume(TimeSpan now) => _end = now + CacheLimits.Lease;

    /// <summary>Lets the present lease run out.</summary>
    public void Withhold() => IsWithheld = true;

    /// <summary>Ends the lease of a peer whose process has ended.</summary>
    public void Revoke() => _end = default;
}
