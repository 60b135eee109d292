using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR.Client;

namespace NodeGroups.Trials;

/// <summary>A client of the hub that reconnects automatically. It reports a gap in an instance's messages within one connection.</summary>
internal sealed class ReconnectingClient : IAsyncDisposable
{
    private readonly HubConnection _hub;
    private readonly Action<string> _report;
    private volatile Connection? _connection;

    public ReconnectingClient(int slot, LoadBalancer balancer, Action<string> report)
    {
        Name = $"The client {slot + 1}";
        _report = report;
        _hub = new HubConnectionBuilder().WithAutomaticReconnect().WithUrl(new Uri("http://localhost/orders"), options =>
        {
            options.Transports = HttpTransportType.WebSockets;
            options.SkipNegotiation = true;
            options.WebSocketFactory = (context, cancellationToken) =>
            {
                _connection = null;
                return balancer.ConnectAsync(slot, context.Uri.AbsolutePath, cancellationToken);
            };
        }).Build();
        _hub.On("Connected", () => { _connection = new Connection(DateTimeOffset.UtcNow, []); });
        _hub.On<string, long>("Changed", OnChanged);
    }

    public string Name { get; }

    public bool IsConnected => _connection is not null && _hub.State == HubConnectionState.Connected;

    public int Received { get; private set; }

    public Task StartAsync(CancellationToken end) => _hub.StartAsync(end);

    /// <summary>Returns whether it lacks a message, although it has been connected since before that was sent.</summary>
    public bool Lacks(string sender, long number, DateTimeOffset sent) => _connection is { } connection && connection.Start < sent
        && !(connection.Numbers.TryGetValue(sender, out NumberRange range) && range.First <= number && number <= range.Last);

    public ValueTask DisposeAsync() => _hub.DisposeAsync();

    private void OnChanged(string sender, long number)
    {
        if (_connection is not { } connection)
        {
            return;
        }

        NumberRange range = connection.Numbers.GetValueOrDefault(sender, new NumberRange(number, number - 1));
        if (number != range.Last + 1)
        {
            _report($"{Name} has got the message {number} of {sender} after its message {range.Last}.");
        }

        connection.Numbers[sender] = range with { Last = number };
        Received++;
    }

    private readonly record struct NumberRange(long First, long Last);

    private sealed record Connection(DateTimeOffset Start, ConcurrentDictionary<string, NumberRange> Numbers);
}
