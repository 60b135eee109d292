namespace NodeGroups.Gossip;

/// <summary>The reason why a node received a rumor's payload that it already had.</summary>
internal enum DuplicateKind
{
    /// <summary>
    /// The payload took a second route, or arrived both unrequested and as a reply. A link is superfluous.
    /// </summary>
    Redundant,

    /// <summary>
    /// Repair was faster. This is the first copy on the strategy's own route, so it must be forwarded.
    /// </summary>
    FirstOnRoute,

    /// <summary>Repair requested this copy, so it says nothing about the strategy's links.</summary>
    Repair,
}
