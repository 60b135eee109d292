namespace NodeGroups.Gossip;

/// <summary>A strategy that sends a rumor again in later rounds. Its copies are late on purpose, and so show no queue.</summary>
internal interface IRepeatsCopies : IGossipStrategy;
