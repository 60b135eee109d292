namespace NodeGroups.Protocol.Membership;

/// <summary>What the failure detector, <see cref="Prober"/>, needs from the rest of membership: the time, a way to send
/// messages, and callbacks for the results of probes.</summary>
internal interface IProbeContext
{
    MonotonicTime Now { get; }

    /// <summary>How far this node's own process is lagging.</summary>
    ProcessLag Lag { get; }

    void Send(in Peer to, ProtocolMessage message);

    /// <summary>Takes the member records to piggyback on a message. The target's own record is included if the target
    /// is suspected or gone.</summary>
    IReadOnlyList<Member> Piggyback(NodeId target);

    /// <summary>Suspects a member: its probe failed, or there is hard evidence against it.</summary>
    void Suspect(NodeId target, int confirmations, int refusals, bool hard, TimeSpan overtime);

    /// <summary>Returns the extended time that every member gets to refute a suspicion because live members have
    /// recently been late; zero if there is no extension.</summary>
    TimeSpan FindExtendedSuspicionTimeout();

    /// <summary>Records that a member that was reported dead has refused this node's connection.</summary>
    void OnDeathConfirmed(NodeId target);

    /// <summary>Records that a probed member has answered, directly or through a helper.</summary>
    void OnAnswered(NodeId target);

    /// <summary>Records how long a member took to answer this node.</summary>
    void OnMeasured(NodeId target, TimeSpan roundTrip);

    /// <summary>Records that a probe has ended without the member's own answer.</summary>
    void OnMissed(NodeId target);

    /// <summary>Records that a member has not answered <see cref="Prober.QueryLink"/>.</summary>
    void OnLinkSilent(NodeId target);
}
