using System.ComponentModel;
using System.Runtime.ExceptionServices;

namespace NodeGroups.Protocol;

/// <summary>Receives the effects of a <see cref="NodeMachine"/>: what its shell is to send, deliver and
/// report.</summary>
/// <remarks>
/// The shell MUST NOT call the machine from within an effect, which throws. It SHOULD queue effects, and carry them out
/// when the machine has handled the input. Each effect is a method without a default, so that a new one breaks every
/// shell at compile time; the defaults of <see cref="SendRequest"/> and <see cref="SendReply"/> are
/// <see cref="Send"/>.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IEffects
{
    /// <summary>Sends a message, which may get lost. A message to several peers is one instance.</summary>
    /// <param name="to">The receiver, never this node.</param>
    /// <param name="message">The message.</param>
    void Send(in Peer to, ProtocolMessage message);

    /// <summary>Sends a <see cref="CallRequest"/>. A shell that encodes it at once needs no object for it.</summary>
    /// <param name="to">The receiver, never this node.</param>
    /// <param name="callId">The request's number.</param>
    /// <param name="request">The rest of the request.</param>
    void SendRequest(in Peer to, ulong callId, in RequestContent request) => Send(to, request.ToMessage(callId));

    /// <summary>Sends a <see cref="CallReply"/>. A shell that encodes it at once needs no object for it.</summary>
    /// <param name="to">The receiver, never this node.</param>
    /// <param name="callId">The request's number.</param>
    /// <param name="reply">The rest of the reply.</param>
    void SendReply(in Peer to, ulong callId, in ReplyContent reply) => Send(to, reply.ToMessage(callId));

    /// <summary>Reports that a view changed. The changes of a group come in the order of their versions.</summary>
    /// <param name="change">The change.</param>
    void ViewChanged(GroupViewChange change);

    /// <summary>Reports once that the node has joined: it has exchanged members with another node, or has started a
    /// cluster alone. The views with these members were reported before.</summary>
    void Joined();

    /// <summary>Reports once that the node has left the cluster and has sent its last message.</summary>
    void LeaveCompleted();

    /// <summary>Delivers a rumor to subscribers or to a handler: each one at most once.</summary>
    /// <param name="rumor">The rumor. If the node is a member, it also gets its own publications.</param>
    void DeliverRumor(RumorMessage rumor);

    /// <summary>Delivers several rumors; by default with <see cref="DeliverRumor"/>.</summary>
    /// <param name="run">The rumors. Their payloads are valid only during the call.</param>
    void DeliverRun(RumorRun run) => Array.ForEach(run.ToMessages(), DeliverRumor);

    /// <summary>Reports consecutive rumors of one origin that this member will never deliver. It precedes the delivery
    /// of that origin's later rumors, unless those are delivered on arrival.</summary>
    /// <param name="first">The first of them.</param>
    /// <param name="count">Their number; at least 1.</param>
    void ReportLoss(RumorId first, long count)
    {
    }

    /// <summary>Reports that rumors from before this node's time in a group may be gone, although they are younger than the
    /// application, or that history follows a rumor which was not taken for history.</summary>
    internal void WarnOfHistory(GroupName group)
    {
    }

    /// <summary>Reports that this node's readers have held a publication of this node until the limit of holds.</summary>
    internal void WarnOfOwnHold(GroupName group)
    {
    }

    /// <summary>Reports that a budget has removed a payload which the settings alone would have kept.</summary>
    internal void WarnOfSmallHeap()
    {
    }

    /// <summary>Reports that a rumor was published, or refused.</summary>
    /// <param name="token">The <see cref="PublishRumor.Token"/> of the command.</param>
    /// <param name="rumor">The rumor's name. It has no origin if the publication was refused: because too many others
    /// wait if it names the group; else because the group is unknown or the payload too large.</param>
    void Published(long token, RumorId rumor);

    /// <summary>Reports that a publication has run out of memory, possibly after <see cref="Published"/>. The machine
    /// continues with the next waiting publication. By default, the present input fails instead.</summary>
    internal void FailPublication(long token, OutOfMemoryException cause) => ExceptionDispatchInfo.Throw(cause);

    /// <summary>Reports progress of a large payload: when it is announced or published, with each chunk, and at the
    /// end.</summary>
    /// <param name="progress">The progress.</param>
    void TransferChanged(TransferProgress progress);

    /// <summary>Runs the handler of a call. The shell passes its result back with
    /// <see cref="CompleteInvocation"/>.</summary>
    /// <param name="caller">The caller.</param>
    /// <param name="request">The request.</param>
    void Invoke(in Peer caller, CallRequest request);

    /// <summary>Cancels a running handler for whose result the caller no longer waits.</summary>
    /// <param name="caller">The caller.</param>
    /// <param name="callId">The request's number.</param>
    void CancelInvocation(in Peer caller, ulong callId);

    /// <summary>Reports that a call of this node ended: exactly once for each <see cref="StartCall"/>.</summary>
    /// <param name="token">The <see cref="StartCall.Token"/> of the command.</param>
    /// <param name="result">The result.</param>
    /// <param name="errorText">A text for logs and exceptions; empty if the call succeeded.</param>
    /// <param name="payload">The returned value's bytes; empty if the call failed.</param>
    void CallCompleted(long token, CallResult result, string errorText, ReadOnlyMemory<byte> payload);

    /// <summary>Reports how fast a member has answered a probe, for metrics.</summary>
    /// <param name="member">The member.</param>
    /// <param name="roundTrip">The time from the probe to its answer.</param>
    void ProbeAnswered(NodeId member, TimeSpan roundTrip);

    /// <summary>Reports an event for the log.</summary>
    /// <param name="notice">The event.</param>
    void Notify(ProtocolNotice notice);
}
