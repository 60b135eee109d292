using System.Net.Sockets;

namespace NodeGroups.Transport;

/// <summary>Closes refused connections after a short delay, so that the other side can read the reason.
/// Thread-safe.</summary>
/// <remarks>Closing a socket with unread bytes sends a TCP reset, and Windows then discards the reason that it has
/// received. Any host may connect thousands of times a second, so the delay must be cheap: the sockets share one timer,
/// and are not read. If too many sockets wait, the oldest closes early.</remarks>
internal sealed class RefusedConnectionCloser
{
    private const int WaitingLimit = 32;
    private static readonly TimeSpan s_closeDelay = TimeSpan.FromSeconds(1);
    private readonly Lock _gate = new();
    private readonly Queue<(Socket Socket, Stream? Stream, long Since)> _waiting = new();
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private bool _hasEnded;

    public RefusedConnectionCloser(TimeProvider time)
    {
        _time = time;
        _timer = time.CreateTimer(
            static state => ((RefusedConnectionCloser)state!).CloseOld(),
            this,
            Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan);
    }

    /// <summary>Sends the reason, and closes the connection soon after.</summary>
    public void Refuse(Socket socket, HandshakeException reason)
    {
        try
        {
            // Nothing has been written yet, so the send buffer is empty and this does not block.
            byte[] reject = HandshakeMessage.Reject(reason.Reason, reason.Message).Encode();
            socket.Send(reject, SocketFlags.None, out SocketError error);
            if (error != SocketError.Success)
            {
                socket.Dispose();
                return;
            }
        }
        catch (ObjectDisposedException)
        {
            return;
        }

        Close(socket);
    }

    /// <summary>Closes a connection after the other side had time to read the reason.</summary>
    /// <param name="socket">The socket.</param>
    /// <param name="stream">The stream over it, to dispose as well.</param>
    public void Close(Socket socket, Stream? stream = null)
    {
        try
        {
            socket.Shutdown(SocketShutdown.Send);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The connection is already closed.
        }

        (Socket Socket, Stream? Stream, long) closed = (socket, stream, 0);
        lock (_gate)
        {
            // A waiting socket keeps its file descriptor, so close it at once if descriptors are scarce.
            if (!_hasEnded && !DescriptorReserve.Has(socket))
            {
                if (_waiting.Count == 0)
                {
                    _timer.Change(s_closeDelay, Timeout.InfiniteTimeSpan);
                }

                _waiting.Enqueue((socket, stream, _time.GetTimestamp()));
                closed = _waiting.Count > WaitingLimit ? _waiting.Dequeue() : default;
            }
        }

        closed.Stream?.Dispose();
        closed.Socket?.Dispose();
    }

    /// <summary>Closes all waiting connections. Later connections are closed without delay.</summary>
    public void End()
    {
        lock (_gate)
        {
            _hasEnded = true;
        }

        _timer.Dispose();
        CloseOld();
    }

    private void CloseOld()
    {
        List<(Socket Socket, Stream? Stream, long)> closed = [];
        lock (_gate)
        {
            while (_waiting.TryPeek(out (Socket Socket, Stream? Stream, long Since) oldest)
                && (_hasEnded || _time.GetElapsedTime(oldest.Since) >= s_closeDelay))
            {
                closed.Add(_waiting.Dequeue());
            }

            if (_waiting.Count > 0)
            {
                _timer.Change(s_closeDelay, Timeout.InfiniteTimeSpan);
            }
        }

        foreach ((Socket socket, Stream? stream, _) in closed)
        {
            stream?.Dispose();
            socket.Dispose();
        }
    }
}
