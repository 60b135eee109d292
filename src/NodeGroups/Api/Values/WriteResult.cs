namespace NodeGroups.Values;

/// <summary>Describes how durable a write of a shared value is. Whatever the result, the write has taken effect on this
/// node.</summary>
/// <param name="IsCopied">Whether another member has the write, or a newer write of the same key. If so, the write
/// survives the loss of any one node.</param>
/// <param name="IsStored">Whether the write is in the data folder of this or another member. If so, it survives a
/// restart of all nodes.</param>
public readonly record struct WriteResult(bool IsCopied, bool IsStored);
