using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Transport;

/// <summary>Periodically closes TCP connections that are idle, redundant or stalled, or that use outdated credentials.
/// It also removes unused peers and reports invalid frame lengths.</summary>
internal sealed class ConnectionMonitor(TcpTransport transport) : IDisposable
{
    /// <summary>The age below which a surplus connection is left alone. A replaced connection closes by itself much
    /// sooner, once its frames have arrived.</summary>
    private const int SurplusMilliseconds = 2000;

    /// <summary>How often aliases expire. This is less than the usual interval between two contacts with a seed
    /// node.</summary>
    private const int AliasMilliseconds = 5000;

    private readonly RateLimitedLog _log = transport.CreateLog("invalid frames");
    private readonly double _writeTimeout = transport.Limits.WriteTimeout.TotalMilliseconds;
    private long _cleaned = transport.Now;
    private long _aliasesExpired = transport.Now;
    private IDisposable? _ticks;

    public void Start()
    {
        double shortest = Math.Min(transport.Limits.IdleTimeout.TotalMilliseconds, _writeTimeout);
        TimeSpan period = TimeSpan.FromMilliseconds(Math.Clamp(shortest / 4, 50, 1000));
        _ticks = SharedTicks.Start(transport.TimeProvider, period, Check);
    }

    public void Dispose() => _ticks?.Dispose();

    /// <summary>Counts and logs a frame length that is not valid. The caller ends the connection.</summary>
    public void BadFrameLength(Peer peer, uint length)
    {
        transport.Counters.Failed(TransportFailureReason.BadFrameLength);
        if (_log.TryAcquire())
        {
            int limit = transport.Limits.FrameBytes;
            string advice = length > limit
                ? "Set Transport.FrameBytes to the same value on all nodes."
                : "Nodes never send such a frame, so check whether another program uses this port.";
            TransportLog.BadFrameLength(transport.Logger, peer, length, FrameHeader.Size, limit, advice);
        }
    }

    private void Check()
    {
        long now = transport.Now;
        List<(TcpConnection Connection, long Bytes, long Start)> parts = [];
        foreach (TcpConnection connection in transport.Connections.Enumerate())
        {
            Check(connection, now);
            if (connection is { IsAborted: false, Reader: { PartialBytes: > 0 } reader })
            {
                parts.Add((connection, reader.PartialBytes, reader.PartialStart));
            }
        }

        if (parts.Count > 0)
        {
            int limit = transport.Limits.ReceiveQueueBytes;
            foreach (TcpConnection slow in PartialFrames.Choose(parts, limit, now - (long)_writeTimeout))
            {
                AbortForPartialFrame(slow, isSlow: true);
            }
        }

        if (transport.Connections.HasSurplus)
        {
            EndSurplus(now);
        }

        if (transport.Connections.Count > SpareConnections.Kept)
        {
            EndSpare(now);
        }

        EndOutdated();
        if (now - _aliasesExpired >= AliasMilliseconds)
        {
            _aliasesExpired = now;
            transport.Peers.ExpireAliases();
        }

        if (now - _cleaned >= transport.Limits.IdleTimeout.TotalMilliseconds / 16)
        {
            _cleaned = now;
            transport.Peers.RemoveUnused();
        }
    }

    /// <summary>Closes the connections that exceed the limit per node: first gracefully, then by force.</summary>
    private void EndSurplus(long now)
    {
        foreach (TcpConnection connection in transport.Connections.FindSurplus())
        {
            if (now - connection.Opened <= SurplusMilliseconds)
            {
                // Frames may still be in flight.
            }
            else if (!connection.Draining)
            {
                connection.Drain();
            }
            else if (now - connection.DrainingSince > _writeTimeout)
            {
                transport.Counters.Failed(TransportFailureReason.Limit);
                if (_log.TryAcquire())
                {
                    TransportLog.TooManyConnections(transport.Logger, connection.Remote, TcpConnections.PerNode);
                }

                connection.Abort(PeerSignal.TimedOut);
            }
        }
    }

    private void EndSpare(long now)
    {
        IEnumerable<(TcpConnection, TimeSpan)> open = transport.Connections.Enumerate()
            .Where(static connection => !connection.Draining)
            .Select(connection => (connection, TimeSpan.FromMilliseconds(now - connection.LastActivity)));
        foreach (TcpConnection spare in SpareConnections.Choose(open))
        {
            spare.Drain();
        }
    }

    /// <summary>Gracefully closes connections that were made with an outdated key or certificate. It closes only a few
    /// at a time, because each new connection costs some milliseconds.</summary>
    private void EndOutdated()
    {
        if (transport.Credentials is not { } store)
        {
            return;
        }

        store.Refresh(transport.Connections.Enumerate().Select(static connection => connection.Proof));
        Credentials credentials = store.Current;
        DateTimeOffset now = store.Now;
        TcpConnection[] outdated = [.. transport.Connections.Open
            .Where(connection => !connection.Draining && !credentials.IsCurrent(connection.Proof, now))];
        foreach (TcpConnection connection in outdated.Take(1 + (outdated.Length / 30)))
        {
            connection.Drain();
        }
    }

    private void Check(TcpConnection connection, long now)
    {
        long write = connection.WriteStarted;
        long partial = connection.Reader?.PartialSince ?? 0;
        long idle = now - connection.LastActivity;
        long draining = connection.Draining ? Math.Min(idle, now - connection.DrainingSince) : 0;
        if (draining > 2 * _writeTimeout || (write != 0 && now - write > _writeTimeout))
        {
            connection.Abort(PeerSignal.TimedOut);
        }
        else if (partial != 0 && now - partial > _writeTimeout && !connection.IsAborted)
        {
            AbortForPartialFrame(connection, isSlow: false);
        }
        else if (!connection.Draining && idle > transport.Limits.IdleTimeout.TotalMilliseconds)
        {
            connection.Drain();
        }
    }

    /// <summary>Aborts a connection whose unfinished frame has stalled, or arrives so slowly that it holds memory that
    /// other connections need.</summary>
    private void AbortForPartialFrame(TcpConnection connection, bool isSlow)
    {
        transport.Counters.Failed(TransportFailureReason.StalledFrame);
        double seconds = _writeTimeout / 1000;
        if (!_log.TryAcquire())
        {
            // The log entry is suppressed, but the failure was counted above.
        }
        else if (isSlow)
        {
            TransportLog.SlowFrame(transport.Logger, connection.Remote, seconds, transport.Limits.ReceiveQueueBytes);
        }
        else
        {
            TransportLog.StalledFrame(transport.Logger, connection.Remote, seconds, FrameReader.ProgressBytes);
        }

        connection.Abort(PeerSignal.TimedOut);
    }
}
