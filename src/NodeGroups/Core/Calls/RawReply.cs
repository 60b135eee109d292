using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>The outcome of a call, with the value still as bytes.</summary>
internal readonly record struct RawReply(CallResult Result, string ErrorText, ReadOnlyMemory<byte> Payload);
