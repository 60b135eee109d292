using NodeGroups.Protocol;

namespace NodeGroups.Caching;

/// <summary>
/// The environment of the distributed cache's state machine (<see cref="CacheMachine"/>). It supplies the date, the
/// membership view and this process's lag, and starts and wakes the replication tasks. An implementation must not call
/// back into the machine.
/// </summary>
internal interface ICacheHost
{
    /// <summary>Gets the application's date in ticks. It determines timestamps and expiry, but not leases.</summary>
    long Date { get; }

    /// <summary>Gets the members of the cluster.</summary>
    GroupView View { get; }

    /// <summary>Gets how much this process lags, which may explain a peer's apparent silence.</summary>
    ProcessLag Lag { get; }

    bool IsSlow(NodeId member);

    /// <summary>Starts to pull from a new peer, with <see cref="CacheMachine.TryStartPull"/>.</summary>
    void Follow(CachePeer peer);

    /// <summary>Lets the held pulls call <see cref="CacheMachine.TryAnswer"/>.</summary>
    void WakeHeldPulls();

    /// <summary>Lets the pull loops call <see cref="CacheMachine.TryStartPull"/> again.</summary>
    void WakePullers();

    /// <summary>Wakes the callers that wait for a page or for the hand-over.</summary>
    void WakeCallers();
}
