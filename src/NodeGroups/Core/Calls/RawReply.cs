using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>The outcome of a call, with the value still as bytes.</summary>
internal readonly record struct RawReply(CallResult Result, string ErrorText, ReadOnlyMemory<byte> Payload)
{
    /// <summary>Gets whether the handler of an unreachable member has certainly not run.</summary>
    public bool IsUndelivered { get; init; }
}
