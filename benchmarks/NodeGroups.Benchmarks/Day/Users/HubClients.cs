using System.Net;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR.Client;

namespace NodeGroups.Benchmarks.Day;

/// <summary>The clients of the hub. They connect through the proxy, and reconnect for as long as it takes.</summary>
internal sealed class HubClients(Journal journal) : IRetryPolicy, IAsyncDisposable
{
    private const int Count = 10;

    private readonly List<HubConnection> _clients = [];

    /// <summary>Gets their connections, each of which has to get the messages of its time.</summary>
    public Audience Connections { get; } = new(journal, "A hub's client");

    public async Task ConnectAsync(Uri proxy, CancellationToken token)
    {
        while (_clients.Count < Count)
        {
            _clients.Add(Create(proxy));
            await _clients[^1].StartAsync(token);
        }
    }

    /// <summary>Reports clients that have not reconnected, and so would miss no message, and then the losses of the others.</summary>
    /// <returns>The deliveries.</returns>
    public List<Sample> Check()
    {
        if (_clients.Count(static client => client.State != HubConnectionState.Connected) is > 0 and var absent)
        {
            journal.Report($"{absent} of the hub's clients have not reconnected.");
        }

        return Connections.Check();
    }

    public TimeSpan? NextRetryDelay(RetryContext retryContext) => TimeSpan.FromSeconds(Math.Min(1, retryContext.PreviousRetryCount));

    public async ValueTask DisposeAsync()
    {
        foreach (HubConnection client in _clients)
        {
            await client.DisposeAsync();
        }
    }

    private HubConnection Create(Uri proxy)
    {
        // Without a negotiation, a client needs no sticky proxy.
        HubConnection client = new HubConnectionBuilder().WithAutomaticReconnect(this).WithUrl(new Uri(proxy, ShopHub.Path), static options =>
            (options.Transports, options.SkipNegotiation, options.Proxy) = (HttpTransportType.WebSockets, true, new WebProxy())).Build();
        Listener? connection = null;
        client.On<int>(ShopHub.Connected, port =>
        {
            End();
            connection = new Listener(port);
            Connections.Add(connection);
        });
        client.On<long, string>(ShopHub.Said, (number, _) =>
        {
            if (connection is { End: null })
            {
                Connections.OnReceived(connection, number);
            }
        });
        client.Reconnecting += _ =>
        {
            End();
            return Task.CompletedTask;
        };
        return client;

        void End() => connection?.End ??= journal.Now;
    }
}
