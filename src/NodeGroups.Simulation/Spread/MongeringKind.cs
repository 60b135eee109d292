namespace NodeGroups.Simulation;

/// <summary>Specifies which contacts count towards a node's decision to stop spreading a rumor.</summary>
public enum MongeringKind
{
    /// <summary>
    /// Contacts with nodes that knew the rumor at the start of the round. A contact that is lost or goes to a dead node
    /// gives no feedback, so it neither counts nor resets the counter.
    /// </summary>
    Feedback,

    /// <summary>Every contact, with any outcome.</summary>
    Blind,
}
