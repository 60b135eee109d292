namespace NodeGroups.Campaign;

/// <summary>What the rules may not demand because of an incident. Each has a sentence of the manual that allows it.</summary>
[Flags]
internal enum Excuses
{
    None = 0,

    /// <summary>What the victims send and receive may be late or reported as lost, they may refuse requests, and they
    /// may be declared dead. See "When something fails" in groups.md, gossip.md and distributed-cache.md.</summary>
    Late = 1,

    /// <summary>The victims may be silent for so long that a joining node has to do without them. See "Seed nodes" in
    /// deployment.md, and "When something fails" in distributed-cache.md.</summary>
    Silent = 2,

    /// <summary>The victims may serve their own copies. See "When something fails" in distributed-cache.md.</summary>
    CutOff = 4,

    /// <summary>Any member may be declared dead, any message may be reported as lost, and a job may run twice. See
    /// "Handle missed messages" in gossip.md, and "Guarantees" in owners.md.</summary>
    Fault = 8,

    /// <summary>Any two instances may serve different sessions, and the later date wins afterwards. See "When something
    /// fails" in distributed-cache.md.</summary>
    Divided = 16,

    /// <summary>From now on, clocks may decide wrongly between writes that did not know of each other. See
    /// "Concurrent writes" in reference/values.md.</summary>
    WrongClocks = 32,

    /// <summary>All that a broken network excuses.</summary>
    Cut = Late | Silent | CutOff | Fault | Divided,
}
