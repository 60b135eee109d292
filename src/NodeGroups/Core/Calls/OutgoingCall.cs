using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>The target, method, serialized argument and timeout of a call that this node makes.</summary>
internal readonly record struct OutgoingCall(
    Peer Target, GroupName Group, string Method, ReadOnlyMemory<byte> Payload, TimeSpan Timeout);
