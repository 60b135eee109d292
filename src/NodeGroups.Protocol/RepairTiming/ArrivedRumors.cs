namespace NodeGroups.Gossip;

/// <summary>Describes consecutive rumors that have just arrived: whether repair had requested them, and how old they
/// are.</summary>
/// <param name="Count">The number of rumors.</param>
/// <param name="IsRepair">Whether they are the reply to a request.</param>
/// <param name="Age">Their age if a peer has stated it; otherwise zero.</param>
internal readonly record struct ArrivedRumors(int Count, bool IsRepair, TimeSpan Age);
