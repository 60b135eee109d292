namespace NodeGroups.UpgradeHost;

/// <summary>A message of a <see cref="StreamCheck"/>.</summary>
/// <param name="Sender">The sending node's name.</param>
/// <param name="Recipient">The receiving node's name.</param>
/// <param name="Number">1, 2, 3... for each pair of them.</param>
/// <param name="IsLast">Whether the sender stops after it.</param>
internal sealed record StreamMessage(string Sender, string Recipient, int Number, bool IsLast);
