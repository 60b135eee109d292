using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using NodeGroups;
using NodeGroups.Protocol;

namespace CustomTransportSample;

/// <summary>The transport of one node over Unix sockets. It opens and accepts connections, and reports their state to
/// the node as signals.</summary>
internal sealed partial class UnixTransport : ITransport
{
    private static readonly TimeSpan s_flushLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_acceptPause = TimeSpan.FromSeconds(1);

    private readonly TransportContext _context;
    private readonly SocketFolder _folder;
    private readonly Listener _listener;
    private readonly Traffic _traffic;
    private readonly Greeting _greeting;
    private readonly Inbox _inbox;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _abort = new();

    private readonly Lock _gate = new();
    private readonly Dictionary<Connection, Task> _running = [];
    private readonly Dictionary<NodeAddress, Connection> _routes = [];
    private readonly Dictionary<NodeAddress, NodeId> _lastIds = [];
    private volatile bool _isClosed;

    public UnixTransport(TransportContext context, SocketFolder folder, Listener listener, Traffic traffic)
    {
        _context = context;
        _folder = folder;
        _listener = listener;
        _traffic = traffic;
        _greeting = new Greeting(context, listener.Address);
        _inbox = new Inbox(context.Limits);
        _logger = context.LoggerFactory.CreateLogger<UnixTransport>();
        _ = Task.Run(AcceptAllAsync);
    }

    public NodeAddress LocalAddress => _listener.Address;

    public ValueTask SendAsync(NodeAddress to, ReadOnlyMemory<byte> frame, CancellationToken cancellationToken)
    {
        if (frame.Length > _context.Limits.FrameBytes)
        {
            throw new ArgumentException($"A frame has at most {_context.Limits.FrameBytes} bytes.", nameof(frame));
        }

        lock (_gate)
        {
            if (_isClosed)
            {
                _traffic.CountDropped();
                return ValueTask.CompletedTask;
            }

            if (!_routes.TryGetValue(to, out Connection? connection))
            {
                connection = Start(SocketFolder.CreateSocket(), to);
                _routes.Add(to, connection);
            }

            // The node reuses the memory as soon as this method returns, even if the task is not complete.
            return connection.Outbox.AddAsync(frame.ToArray(), cancellationToken);
        }
    }

    public IAsyncEnumerable<ReceivedFrame> ReceiveAllAsync(CancellationToken cancellationToken) =>
        _inbox.ReadAllAsync(cancellationToken);

    /// <summary>Sends the queued frames before closing, because they include the node's announcement that it is
    /// leaving.</summary>
    public async ValueTask DisposeAsync()
    {
        Task ended;
        lock (_gate)
        {
            if (_isClosed)
            {
                return;
            }

            _isClosed = true;
            ended = Task.WhenAll(_running.Values);
            foreach (Connection connection in _running.Keys)
            {
                connection.Outbox.Close();
            }
        }

        _inbox.Close();
        _listener.Dispose();
        _abort.CancelAfter(s_flushLimit);
        await ended;
        _abort.Dispose();
    }

    private async Task AcceptAllAsync()
    {
        while (!_isClosed)
        {
            try
            {
                Accept(await _listener.Socket.AcceptAsync());
            }
            catch (Exception) when (_isClosed)
            {
                return;
            }
            catch (SocketException exception)
            {
                LogAcceptFailed(exception);
                await Task.Delay(s_acceptPause);
            }
        }
    }

    private void Accept(Socket socket)
    {
        lock (_gate)
        {
            if (_isClosed)
            {
                socket.Dispose();
                return;
            }

            Start(socket, dial: NodeAddress.None);
        }
    }

    /// <summary>Runs a connection in the background. The caller holds the lock.</summary>
    private Connection Start(Socket socket, NodeAddress dial)
    {
        Connection connection = new(socket, new Outbox(_context.Limits, _traffic)) { Peer = new Peer(NodeId.None, dial) };
        _running.Add(connection, Task.Run(() => RunAsync(connection)));
        return connection;
    }

    private async Task RunAsync(Connection connection)
    {
        PeerSignal end;
        try
        {
            end = await ConverseAsync(connection);
        }
        catch (Exception exception)
        {
            end = SignalFor(exception, wasOpen: !connection.Peer.Id.IsNone);

            // A signal carries no text, so only the log can tell the reason.
            LogFailed(exception is InvalidDataException ? LogLevel.Warning : LogLevel.Debug, end, exception.Message);
        }

        // Remove the connection before signalling. The node reacts with a probe, which must dial a new connection.
        Remove(connection);
        if (!connection.Peer.Address.IsNone)
        {
            await _inbox.SignalAsync(connection.Peer, end);
        }
    }

    /// <summary>Dials if necessary, performs the handshake, and carries frames until the connection ends.</summary>
    private async Task<PeerSignal> ConverseAsync(Connection connection)
    {
        NodeAddress dialled = connection.Peer.Address;
        if (!dialled.IsNone)
        {
            await connection.Socket.ConnectAsync(_folder.EndPointOf(dialled), _abort.Token);
        }

        await using NetworkStream stream = new(connection.Socket);
        Peer peer = await _greeting.ExchangeAsync(stream, _abort.Token);
        if (peer.Id == _context.NodeId)
        {
            return PeerSignal.Self;
        }

        if (!dialled.IsNone && peer.Address != dialled)
        {
            throw new InvalidDataException($"{peer.Address} answers at the socket of {dialled}.");
        }

        await AdmitAsync(connection, peer);
        await connection.RunAsync(stream, _inbox, _context.Limits.FrameBytes, _abort.Token);
        return PeerSignal.Closed;
    }

    private async Task AdmitAsync(Connection connection, Peer peer)
    {
        connection.Peer = peer;
        NodeId former;
        lock (_gate)
        {
            // Replies reuse the connection that the peer opened. If both nodes dialled, each writes to its own
            // connection.
            _routes.TryAdd(peer.Address, connection);
            former = _lastIds.GetValueOrDefault(peer.Address, peer.Id);
            _lastIds[peer.Address] = peer.Id;
        }

        if (former != peer.Id)
        {
            await _inbox.SignalAsync(new Peer(former, peer.Address), PeerSignal.Replaced);
        }

        await _inbox.SignalAsync(peer, PeerSignal.Connected);
    }

    private void Remove(Connection connection)
    {
        lock (_gate)
        {
            _running.Remove(connection);
            if (_routes.GetValueOrDefault(connection.Peer.Address) == connection)
            {
                _routes.Remove(connection.Peer.Address);
            }
        }

        connection.Dispose();
    }

    private static PeerSignal SignalFor(Exception exception, bool wasOpen) => exception switch
    {
        _ when wasOpen => PeerSignal.Reset,
        InvalidDataException => PeerSignal.Rejected,

        // The process has ended during the handshake.
        IOException => PeerSignal.Reset,

        // A killed process has left its file behind, or there is no file.
        SocketException { SocketErrorCode: SocketError.ConnectionRefused or SocketError.AddressNotAvailable } =>
            PeerSignal.Refused,
        _ => PeerSignal.TimedOut,
    };

    [LoggerMessage("A connection ended as {Signal}: {Reason}")]
    private partial void LogFailed(LogLevel level, PeerSignal signal, string reason);

    [LoggerMessage(LogLevel.Warning, "Could not accept a connection.")]
    private partial void LogAcceptFailed(Exception exception);
}
