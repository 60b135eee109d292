using System.Net.WebSockets;
using System.Text;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR.Client;

namespace NodeGroups.Benchmarks.Routing;

/// <summary>Sends requests to the endpoints of <see cref="RoutingServer"/> under one prefix.</summary>
internal sealed class HopClient(string prefix, CancellationToken token) : IAsyncDisposable
{
    private static readonly byte[] s_large = new byte[RoutingServer.LargeBytes];

    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false });
    private readonly List<HubConnection> _hubs = [];

    /// <summary>Adds a hub client, which negotiates at the holder, and opens its WebSocket at the entry.</summary>
    public async Task ConnectAsync(string holder, string socketUrl)
    {
        HubConnection hub = new HubConnectionBuilder()
            .WithUrl(holder + RoutingServer.HubPath, HttpTransportType.WebSockets, options =>
                options.WebSocketFactory = async (context, cancellationToken) =>
                {
                    ClientWebSocket socket = new();
                    UriBuilder entry = new(socketUrl) { Scheme = "ws", Query = context.Uri.Query };
                    await socket.ConnectAsync(entry.Uri, cancellationToken);
                    return socket;
                })
            .Build();
        _hubs.Add(hub);
        await hub.StartAsync(token);
    }

    public Task InvokeAsync(int client) => _hubs[client].InvokeAsync<string>("Echo", "hello", token);

    public async Task GetAsync(string endpoint)
    {
        using Stream body = await _client.GetStreamAsync($"{prefix}/{endpoint}", token);
        await body.CopyToAsync(Stream.Null, token);
    }

    public Task PostSmallAsync() => PostAsync("sum", new StringContent("[1,2,3]", Encoding.UTF8, "application/json"));

    public Task UploadAsync() => PostAsync("upload", new ByteArrayContent(s_large));

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_hubs.Select(static hub => hub.DisposeAsync().AsTask()));
        _client.Dispose();
    }

    private async Task PostAsync(string endpoint, HttpContent body) =>
        (await _client.PostAsync($"{prefix}/{endpoint}", body, token)).EnsureSuccessStatusCode().Dispose();
}
