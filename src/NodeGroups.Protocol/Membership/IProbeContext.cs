namespace NodeGroups.Protocol.Membership;

/// <summary>The actions of a <see cref="Prober"/> while it handles one input.</summary>
internal interface IProbeContext
{
    /// <summary>The present time.</summary>
    MonotonicTime Now { get; }

    /// <summary>How promptly this node's process runs.</summary>
    OwnPace Pace { get; }

    /// <summary>Sends a message.</summary>
    void Send(in Peer to, ProtocolMessage message);

    /// <summary>Takes the records that a message carries; first that of a member, if it is suspected or gone.</summary>
    IReadOnlyList<Member> Piggyback(NodeId target);

    /// <summary>Suspects a member: its probe failed, or there is hard evidence against it.</summary>
    void Suspect(NodeId target, int confirmations, int refusals, bool hard, TimeSpan overtime);

    /// <summary>Returns how long every member may take to object, because silence has lately meant nothing; zero if that is not
    /// so.</summary>
    TimeSpan FindCommonPatience();

    /// <summary>Records that a member that was reported dead has refused this node's connection.</summary>
    void OnDeathConfirmed(NodeId target);

    /// <summary>Records that a probed member answered, this node or a helper.</summary>
    void OnAnswered(NodeId target);

    /// <summary>Records how long a member took to answer this node.</summary>
    void OnMeasured(NodeId target, TimeSpan roundTrip);

    /// <summary>Records that a probe has ended without the member's own answer.</summary>
    void OnMissed(NodeId target);

    /// <summary>Records that a member has not answered <see cref="Prober.QueryLink"/>.</summary>
    void OnLinkSilent(NodeId target);
}
