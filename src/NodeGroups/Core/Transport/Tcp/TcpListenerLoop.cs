using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>Accepts incoming TCP connections and performs their handshakes concurrently, within the transport's
/// limits.</summary>
internal sealed class TcpListenerLoop(TcpTransport transport, Socket listener)
{
    /// <summary>Accept failures tend to persist, so they are logged once a minute, with their count.</summary>
    private readonly RateLimitedLog _acceptLog =
        transport.CreateLog("connections that could not be accepted", limit: 1, TimeSpan.FromMinutes(1));

    private readonly RateLimitedLog _handshakeLog = transport.CreateLog("rejected connections");
    private readonly RefusalLogThrottle _logThrottle = new(transport.TimeProvider);

    /// <summary>Limits the log entries about health checks. Suppressed entries are not reported, because the counter
    /// includes them.</summary>
    private readonly RateLimit _healthCheckLogLimit = new(transport.TimeProvider, limit: 10, TimeSpan.FromSeconds(1));
    private readonly RefusedConnectionCloser _refusals = new(transport.TimeProvider);
    private readonly HandshakeGate _gate = new(transport.Limits, transport.TimeProvider);

    /// <summary>Runs until the transport closes. Survives every error of a single connection.</summary>
    public async Task RunAsync()
    {
        await AcceptAllAsync().ConfigureAwait(false);
        _refusals.End();
    }

    private async Task AcceptAllAsync()
    {
        while (!transport.IsClosed)
        {
            try
            {
                Socket socket = await listener.AcceptAsync(transport.Closing).ConfigureAwait(false);
                Admit(socket);
            }
            catch (Exception) when (transport.IsClosed)
            {
                return;
            }
            catch (SocketException e) when (
                e.SocketErrorCode is SocketError.ConnectionReset or SocketError.ConnectionAborted or SocketError.NotConnected)
            {
                // Outside Linux, a connection that is reset in the backlog fails the accept. The listener itself is intact.
                Refused(remote: null, TransportFailureReason.Silent, string.Empty);
            }
            catch (Exception e)
            {
                if (_acceptLog.TryAcquire())
                {
                    TransportLog.AcceptFailed(transport.Logger, WhyNotAccepted(e));
                }

                await Task.Delay(TimeSpan.FromMilliseconds(100), transport.TimeProvider, transport.Closing)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private void Admit(Socket socket)
    {
        RemoteEnd remote;
        try
        {
            remote = RemoteEnd.Of(socket);
        }
        catch (SocketException)
        {
            // The connection was closed before it was accepted.
            Refused(remote: null, TransportFailureReason.Silent, string.Empty);
            socket.Dispose();
            return;
        }

        if (DescriptorReserve.Has(socket))
        {
            Dismiss(socket, remote, HandshakeException.OutOfDescriptors());
            return;
        }

        if (transport.Connections.Count >= transport.Limits.Connections)
        {
            Dismiss(socket, remote, HandshakeException.Full(nameof(transport.Limits.Connections)));
            return;
        }

        _ = transport.Loops.ObserveAsync("accepting a connection", HandshakeAsync(socket, remote));
    }

    /// <summary>Refuses a connection because a limit is reached.</summary>
    private void Dismiss(Socket socket, RemoteEnd remote, HandshakeException full)
    {
        // Count first, so that code that sees the connection close finds it counted.
        transport.Counters.Failed(full.Reason);
        string text = full.Message;
        if (_logThrottle.ShouldLog(remote.Host, ref text) && _handshakeLog.TryAcquire())
        {
            TransportLog.NoRoom(transport.Logger, remote.ToString(), text);
        }

        _refusals.Refuse(socket, full);
    }

    private async Task HandshakeAsync(Socket socket, RemoteEnd remote)
    {
        using CancellationTokenSource handshake = new(transport.Limits.HandshakeTimeout, transport.TimeProvider);
        if (!_gate.TryEnter(remote.Host, handshake, out string? reached))
        {
            Dismiss(socket, remote, HandshakeException.Full(reached));
            return;
        }

        TcpConnection? connection = null;
        UpgradedStream upgraded = default;
        Exception? problem = null;
        try
        {
            using CancellationTokenSource either =
                CancellationTokenSource.CreateLinkedTokenSource(handshake.Token, transport.Closing);
            TcpOptions.Set(socket);
            await WaitForBytesAsync(socket, either.Token).ConfigureAwait(false);
            upgraded = await transport.Upgrade.UpgradeAsync(socket, false, either.Token).ConfigureAwait(false);
            connection = await AcceptAsync(socket, upgraded, remote, either.Token).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            problem = e;
        }

        // Release the slot before the other side can see the connection close, so that its retry finds the slot free.
        bool isDisplaced = !_gate.Leave(remote.Host, handshake);
        if (problem is not null && !transport.IsClosed)
        {
            if (isDisplaced && problem is OperationCanceledException)
            {
                HandshakeException full = HandshakeException.Full(nameof(transport.Limits.PendingHandshakes));
                if (transport.Credentials is null)
                {
                    Dismiss(socket, remote, full);
                    return;
                }

                problem = full; // In the middle of TLS, the peer would not understand a reason in plain text.
            }

            (TransportFailureReason reason, string text) = Explain(problem);
            Refused(remote, reason, text);
        }

        TcpPeer? peer = connection is null ? null : transport.Connections.Adopt(connection);
        if (peer is not null)
        {
            peer.Flush();
            return;
        }

        if (problem is HandshakeException { ReplyText: not null })
        {
            _refusals.Close(socket, upgraded.Stream);
            return;
        }

        if (upgraded.Stream is not null)
        {
            await upgraded.Stream.DisposeAsync().ConfigureAwait(false);
        }

        socket.Dispose();
    }

    /// <summary>Performs the handshake of a connection.</summary>
    /// <returns>Null if the other side only wanted to identify this node.</returns>
    private async Task<TcpConnection?> AcceptAsync(
        Socket socket, UpgradedStream upgraded, RemoteEnd remote, CancellationToken cancellationToken)
    {
        HandshakeResult result = await transport.Handshake
            .AcceptAsync(upgraded, remote.EndPoint.Address, transport.Claims.CheckAsync, cancellationToken)
            .ConfigureAwait(false);
        if (result.IsIdentityQuery)
        {
            return null;
        }

        if (result.Proof.KeyId == PeerProof.Plain)
        {
            transport.Refused.Forget(remote.Host.ToString(), TransportFailureReason.NotEncrypted);
        }

        transport.Counters.Accepted();
        return new TcpConnection(transport, socket, upgraded.Stream, result, dialled: false);
    }

    /// <summary>Waits until the other side has sent something.</summary>
    /// <exception cref="HandshakeException">It closed the connection instead.</exception>
    private static async Task WaitForBytesAsync(Socket socket, CancellationToken cancellationToken)
    {
        try
        {
            await socket.ReceiveAsync(Memory<byte>.Empty, cancellationToken).ConfigureAwait(false);
            if (socket.Available > 0)
            {
                return;
            }
        }
        catch (SocketException)
        {
            // Some health checks end with a reset.
        }

        throw new HandshakeException(TransportFailureReason.Silent, string.Empty);
    }

    private static string WhyNotAccepted(Exception e) =>
        e is SocketException { SocketErrorCode: SocketError.TooManyOpenSockets }
            ? "the process has run out of file descriptors. Raise its limit (ulimit -n, or LimitNOFILE for a systemd "
                + "service)."
            : $"{e.Message.TrimEnd('.')}.";

    private static (TransportFailureReason Reason, string Text) Explain(Exception e) => e switch
    {
        HandshakeException handshake => (handshake.Reason, handshake.Message),
        OperationCanceledException => (TransportFailureReason.Timeout, "the handshake timed out."),
        _ => (TransportFailureReason.Truncated, "the connection ended during the handshake."),
    };

    private void Refused(RemoteEnd? remote, TransportFailureReason reason, string text)
    {
        if (remote is not null)
        {
            transport.Refused.Add(remote.Host.ToString(), reason, text);
        }

        transport.Counters.Failed(reason);
        if (reason == TransportFailureReason.Silent)
        {
            if (transport.Logger.IsEnabled(LogLevel.Debug) && _healthCheckLogLimit.TryAcquire())
            {
                TransportLog.HealthCheck(transport.Logger, remote?.ToString() ?? "An unknown peer");
            }
        }
        else if (reason != TransportFailureReason.Self && _logThrottle.ShouldLog(remote!.Host, ref text)
            && _handshakeLog.TryAcquire())
        {
            // A connection to this node itself is logged by the dialling side.
            TransportLog.HandshakeFailed(transport.Logger, remote.ToString(), text);
        }
    }
}
