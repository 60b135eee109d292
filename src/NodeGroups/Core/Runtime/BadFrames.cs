using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>Logs invalid received frames at a limited rate, and closes the sender's connection if the transport
/// supports that. Also counts frames without a sender ID.</summary>
internal sealed class BadFrames(IInspectableTransport transport, ILogger logger, TimeProvider timeProvider)
{
    private const string CheckOwnTransport =
        "check your custom transport. It must deliver each frame whole and with its exact length, copy any frame that "
        + "it keeps after SendAsync, and never reuse the memory of a received frame. If the transport follows these "
        + "rules, ";

    private readonly RateLimitedLog _log =
        new(timeProvider, left => TransportLog.LeftOut(logger, left, "invalid frames"));

    private long _withoutSender;

    /// <summary>Gets the number of frames whose sender had no id.</summary>
    public long WithoutSender => Volatile.Read(ref _withoutSender);

    /// <summary>Counts a frame whose sender has no id, and logs the first such frame.</summary>
    public void RecordWithoutSender()
    {
        if (Interlocked.Increment(ref _withoutSender) == 1)
        {
            NodeLog.SenderMissing(logger);
        }
    }

    /// <summary>Logs an invalid frame, and closes its connection if the transport supports that.</summary>
    public void Refuse(Peer from, DecodeError error, Exception? exception)
    {
        (TransportFailureReason reason, string problem, string remedy) = error switch
        {
            DecodeError.BadChecksum => (
                TransportFailureReason.BadChecksum, "the checksum does not match", "look for a network fault"),
            DecodeError.BadVersion => (
                TransportFailureReason.BadFrameVersion, "the protocol version differs", "update the older node"),
            _ => (TransportFailureReason.BadFrame, "the content is not valid", "run the same version on both nodes"),
        };
        if (_log.TryAcquire())
        {
            string outcome = transport is OpaqueTransport ? string.Empty : " The connection was closed.";

            // Without the library's inbox, the frame has passed through the application's code.
            string first = transport.Inbox is null ? CheckOwnTransport : string.Empty;
            TransportLog.BadFrame(logger, from, $"{problem}; {first}{remedy}.", outcome, exception);
        }

        // Last, so that the log and the count are complete when the peer sees the end of the connection.
        transport.Refuse(from, reason);
    }
}
