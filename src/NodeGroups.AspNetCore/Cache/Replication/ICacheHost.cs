using NodeGroups.Protocol;

namespace NodeGroups.Caching;

/// <summary>What a <see cref="CacheMachine"/> knows of its process, and whom it wakes. No member may call the machine.</summary>
internal interface ICacheHost
{
    /// <summary>Gets the application's date in ticks, which decides stamps and expiry, but no lease.</summary>
    long Date { get; }

    /// <summary>Gets the members of the cluster.</summary>
    GroupView View { get; }

    /// <summary>Gets how late this process is, and so whether a peer's silence is evidence.</summary>
    OwnPace Pace { get; }

    bool IsSlow(NodeId member);

    /// <summary>Starts to pull from a new peer, with <see cref="CacheMachine.TryStartPull"/>.</summary>
    void Follow(CachePeer peer);

    /// <summary>Lets the held pulls call <see cref="CacheMachine.TryAnswer"/>.</summary>
    void WakeHeldPulls();

    /// <summary>Lets those who pull call <see cref="CacheMachine.TryStartPull"/> again.</summary>
    void WakePullers();

    /// <summary>Lets the callers try again that wait for an answer, or for the hand-over.</summary>
    void WakeCallers();
}
