namespace NodeGroups.Gossip;

/// <summary>What repair knew of consecutive rumors that have arrived.</summary>
/// <param name="Count">The number of rumors.</param>
/// <param name="IsRepair">Whether they answer a request.</param>
/// <param name="Age">Their age if a peer has stated it; else zero, as they are young.</param>
internal readonly record struct ArrivedRumors(int Count, bool IsRepair, TimeSpan Age);
