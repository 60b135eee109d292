using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Net.WebSockets;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR.Client;

namespace NodeGroups.Benchmarks.Backplanes;

/// <summary>SignalR's own client, connected over WebSockets. It does not reconnect.</summary>
internal sealed class LoadClient : IDisposable
{
    private readonly ConcurrentDictionary<int, Reception> _receptions = [];
    private readonly HttpMessageInvoker _http;
    private readonly HubConnection _connection;

    /// <param name="url">The server.</param>
    /// <param name="socket">The socket to connect, which decides the client's host.</param>
    public LoadClient(string url, Socket socket)
    {
        socket.NoDelay = true;
        _http = new HttpMessageInvoker(new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectCallback = async (context, cancellationToken) =>
            {
                await socket.ConnectAsync(context.DnsEndPoint.Host, context.DnsEndPoint.Port, cancellationToken);
                return new NetworkStream(socket, ownsSocket: true);
            },
        });
        _connection = new HubConnectionBuilder().WithUrl(url + LoadHub.Path, HttpTransportType.WebSockets, options =>
        {
            options.SkipNegotiation = true;
            options.WebSocketFactory = async (context, cancellationToken) =>
            {
                ClientWebSocket webSocket = new();
                await webSocket.ConnectAsync(context.Uri, _http, cancellationToken);
                return webSocket;
            };
        }).Build();
        _connection.On<string>(LoadHub.Method, text =>
        {
            LoadMessage message = LoadMessage.Parse(text);
            _receptions.GetValueOrDefault(message.Load)?.Add(message);
        });
    }

    public string ConnectionId { get; private set; } = "";

    /// <summary>Connects, and joins the group.</summary>
    public async Task StartAsync()
    {
        await _connection.StartAsync();
        ConnectionId = await _connection.InvokeAsync<string>(nameof(LoadHub.Join));
    }

    /// <summary>Starts to record the messages of a load. Those of other loads are ignored.</summary>
    public Reception Expect(int load) => _receptions[load] = new Reception();

    public void Dispose()
    {
        _connection.DisposeAsync().AsTask().Finish(CancellationToken.None);
        _http.Dispose();
    }
}
