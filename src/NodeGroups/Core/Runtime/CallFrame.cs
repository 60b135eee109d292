using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Identifies the call to which an outgoing request or reply frame belongs.</summary>
/// <param name="To">The frame's receiver.</param>
/// <param name="CallId">The call's id.</param>
/// <param name="IsReply">Whether the frame is a reply, so that the handler may have run.</param>
internal readonly record struct CallFrame(Peer To, ulong CallId, bool IsReply);
