using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>Counts and logs failed dials, and maps each exception to a <see cref="PeerSignal"/> and a readable
/// reason.</summary>
internal sealed class DialFailures(TcpTransport transport)
{
    private readonly RateLimitedLog _log = transport.CreateLog("failed connection attempts");

    /// <summary>Records a failed dial.</summary>
    /// <param name="address">The address dialled.</param>
    /// <param name="e">The failure.</param>
    /// <param name="name">The name of the member there; null if none is known.</param>
    /// <param name="isNoteworthy">Whether to log above Debug level. If only membership needed the dial, membership
    /// reports the member itself.</param>
    public DialProblem Record(NodeAddress address, Exception e, string? name, bool isNoteworthy)
    {
        transport.Counters.DialFailed();
        DialProblem problem = Explain(address, e);
        bool isRejected = problem.Signal == PeerSignal.Rejected;
        LogLevel level = !isNoteworthy ? LogLevel.Debug : isRejected ? LogLevel.Warning : LogLevel.Information;
        if (transport.IsClosed || !transport.Logger.IsEnabled(level) || !_log.TryAcquire())
        {
            return problem;
        }

        string member = name is null ? string.Empty : $" ({name})";
        if (isRejected)
        {
            TransportLog.RejectedByPeer(transport.Logger, level, address, member, problem.Text);
        }
        else
        {
            TransportLog.DialFailed(transport.Logger, level, address, member, problem.Text);
        }

        return problem;
    }

    private DialProblem Explain(NodeAddress address, Exception e)
    {
        switch (e)
        {
            case HandshakeException handshake:
                transport.Counters.Failed(handshake.Reason);
                if (handshake.OwnAddress is not null)
                {
                    return DialProblem.OwnAddress;
                }

                string refused = handshake.Reason == TransportFailureReason.RefusedByPeer
                    ? "the peer rejected this node: "
                    : string.Empty;
                string problem = $"{refused}{handshake.Message}";
                if (handshake.IsTransient)
                {
                    return new(PeerSignal.TimedOut, problem);
                }

                transport.Refused.Add(address.ToString(), handshake.Reason, problem);
                return new(PeerSignal.Rejected, problem);
            case SocketException { SocketErrorCode: SocketError.ConnectionRefused }:
                return DialProblem.ClosedPort;
            case SocketException { SocketErrorCode: SocketError.TryAgain or SocketError.NoRecovery }:
                return new(PeerSignal.TimedOut, $"the host name {address.Host} could not be resolved.");
            case TimeoutException:
                return new(PeerSignal.TimedOut, "the DNS lookup timed out.");
            case OperationCanceledException:
                return new(PeerSignal.TimedOut, "the peer did not respond in time.");
            case SocketException:
                return new(PeerSignal.TimedOut, $"{e.Message.TrimEnd('.')}.");
            default:
                return new(PeerSignal.Reset, "the peer closed the connection during the handshake.");
        }
    }
}
