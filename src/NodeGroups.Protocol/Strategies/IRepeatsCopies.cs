namespace NodeGroups.Gossip;

/// <summary>
/// Marks a gossip strategy that sends a rumor again in later rounds. Such copies are late by design, so their delay
/// must not be taken as evidence of a queue.
/// </summary>
internal interface IRepeatsCopies : IGossipStrategy;
