using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>A call to make.</summary>
internal readonly record struct OutgoingCall(
    Peer Target, GroupName Group, string Method, ReadOnlyMemory<byte> Payload, TimeSpan Timeout);
