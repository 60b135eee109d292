using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Identifies the frame of a request or a reply.</summary>
/// <param name="To">Its receiver.</param>
/// <param name="CallId">The number of its call.</param>
/// <param name="IsReply">Whether it is the reply, so that the handler has run.</param>
internal readonly record struct CallFrame(Peer To, ulong CallId, bool IsReply);
