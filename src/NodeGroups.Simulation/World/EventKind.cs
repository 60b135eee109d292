namespace NodeGroups.Simulation;

/// <summary>Kinds of simulated events.</summary>
internal enum EventKind
{
    /// <summary>A deadline of a node is due.</summary>
    Wake = 1,

    /// <summary>A frame arrives at an address.</summary>
    Deliver = 2,

    /// <summary>A transport reports a signal about a peer.</summary>
    Signal = 3,

    /// <summary>The scenario runs an action.</summary>
    Action = 4,

    /// <summary>A busy node finishes processing its oldest waiting frame.</summary>
    Work = 5,
}
