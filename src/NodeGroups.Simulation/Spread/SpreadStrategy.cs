namespace NodeGroups.Simulation;

/// <summary>Ways in which the spread model spreads a rumor.</summary>
public enum SpreadStrategy
{
    /// <summary>An informed node sends to f distinct nodes drawn uniformly; see <see cref="PushMode"/>.</summary>
    Push,

    /// <summary>A newly informed node sends once to its successors on f pseudo-random rings, so every node is the
    /// target of exactly f nodes. A node that follows on two rings receives two copies.</summary>
    Ring,

    /// <summary>Every live node without the rumor requests it from f nodes in each round; informed nodes
    /// reply.</summary>
    Pull,

    /// <summary>Every live node contacts f nodes in each round. Whichever of the two has the rumor sends it to the
    /// other (Karp, Schindelhauer, Shenker and Vöcking, 2000).</summary>
    PushPull,

    /// <summary>
    /// Rumor mongering: a node pushes until it loses interest; see <see cref="MongeringKind"/> (Demers et al., 1987).
    /// </summary>
    Rumor,

    /// <summary>The origin sends to all other nodes, once.</summary>
    Broadcast,
}
