namespace NodeGroups.Values;

/// <summary>How safe a write of a shared value is. The write has taken effect on this node in any case.</summary>
/// <param name="IsCopied">Whether another member has the write, or a newer one. It then survives the loss of any one
/// node.</param>
/// <param name="IsStored">Whether it is in the data folder of this or another member. It then survives a restart of all
/// nodes.</param>
public readonly record struct WriteResult(bool IsCopied, bool IsStored);
