using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>Closes the connections of peers that send invalid frames, and counts and logs them at a limited
/// rate.</summary>
internal sealed class BadFrames(ITransport transport, ILogger logger, TimeProvider timeProvider)
{
    private readonly RateLimitedLog _log =
        new(timeProvider, left => TransportLog.LeftOut(logger, left, "bad frames"));

    /// <summary>Closes the connection that delivered a frame.</summary>
    public void Refuse(Peer from, DecodeError error)
    {
        (TransportFailureReason reason, string problem) = error switch
        {
            DecodeError.BadChecksum => (
                TransportFailureReason.BadChecksum, "its checksum does not fit; look for a fault in the network."),
            DecodeError.BadVersion => (
                TransportFailureReason.BadFrameVersion, "it has another wire version; update the older node."),
            _ => (TransportFailureReason.BadFrame, "its content is not valid; give both nodes the same version."),
        };
        IInspectableTransport? closing = transport as IInspectableTransport;
        if (_log.TryAcquire())
        {
            string outcome = closing is null ? string.Empty : " The connection was closed.";
            TransportLog.BadFrame(logger, from, problem, outcome);
        }

        // Last, so that the log and the count are complete when the peer sees the end of the connection.
        closing?.Refuse(from, reason);
    }
}
