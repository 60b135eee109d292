using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>Fails a call whose request or reply was dropped for lack of memory, so that the caller need not wait for a
/// timeout. Thread-safe.</summary>
internal sealed class DroppedCalls(INodeLoop loop, ILogger logger, TimeProvider time)
{
    private readonly RateLimitedLog _log =
        new(time, left => NodeLog.NoticesLeftOut(logger, left, "dropped calls"), limit: 1, TimeSpan.FromSeconds(10));

    public void Fail(CallFrame frame, FrameSender sender)
    {
        if (_log.TryAcquire())
        {
            CallLog.NoMemoryToSend(logger, frame.IsReply ? "reply" : "request", frame.To.Address);
        }

        loop.Post(new Failure(frame, sender), ReadScheduling.Now);
    }

    private sealed class Failure(CallFrame frame, FrameSender sender) : ILoopInput
    {
        private const string DroppedRequest =
            "This node has no memory left for calls that are waiting to be sent to the member. Make fewer concurrent "
            + "calls.";

        private const string DroppedReply =
            "The called node dropped the reply, because it has no memory left for replies that are waiting to be sent. "
            + "Make fewer concurrent calls.";

        public void Enter(NodeMachine machine, MonotonicTime now, IEffects effects)
        {
            if (frame.IsReply)
            {
                // Busy would tell the caller that the handler has not run.
                sender.SendError(
                    frame.To, new CallReply(frame.CallId, CallResult.HandlerFailed, DroppedReply, default));
            }
            else
            {
                machine.FailCall(
                    frame.To, new CallReply(frame.CallId, CallResult.Busy, DroppedRequest, default), now, effects);
            }
        }
    }
}
