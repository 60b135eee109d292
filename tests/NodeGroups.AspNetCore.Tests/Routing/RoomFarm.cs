using System.Collections.Concurrent;
using System.Net;
using System.Net.WebSockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Routing;
using NodeGroups.Testing;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Instances that count the visits of rooms and carts in memory, behind a proxy that chooses at
/// random.</summary>
internal sealed class RoomFarm(TestCluster cluster, RoutingLimits? limits = null)
{
    private readonly Dictionary<TestHost, CancellationTokenSource> _killed = [];

    /// <summary>Gets the instances that the proxy uses.</summary>
    public List<TestHost> Ready { get; } = [];

    public static string[] Transports { get; } = ["socket", "skipped", "stateful", "events", "polls"];

    public static async Task<RoomFarm> StartAsync(TestCluster cluster, int count, RoutingLimits? limits = null)
    {
        // SignalR limits the closing of a socket with a real timer, which never has to fire.
        cluster.AllowsRealTimers = true;
        RoomFarm farm = new(cluster, limits);
        while (farm.Ready.Count < count)
        {
            await farm.AddAsync();
        }

        await cluster.DelayAsync(TimeSpan.FromSeconds(2));
        return farm;
    }

    public async Task AddAsync()
    {
        TestHost host =
            await cluster.StartWebAsync(Map, limits, addFirst: static services => services.AddSingleton<Visits>());
        _killed[host] = new CancellationTokenSource();
        Ready.Add(host);
    }

    /// <summary>Kills an instance, and cuts its clients' connections, which the test server would leave open.</summary>
    public void Kill(TestHost host)
    {
        Ready.Remove(host);
        cluster.Kill(host);
        _killed[host].Cancel();
    }

    /// <param name="room">The room.</param>
    /// <param name="transport">One of <see cref="Transports"/>.</param>
    /// <param name="entry">The instance for all requests; null to let the proxy choose.</param>
    public async Task<HubConnection> ConnectAsync(string room, string transport, TestHost? entry = null)
    {
        HttpTransportType type = transport switch
        {
            "events" => HttpTransportType.ServerSentEvents,
            "polls" => HttpTransportType.LongPolling,
            _ => HttpTransportType.WebSockets,
        };
        Func<TestHost> choose = () => entry ?? Ready[cluster.Random.Next(Ready.Count)];
        HubConnection hub = new HubConnectionBuilder().WithUrl($"http://shop.test/rooms/{room}/hub", type, options =>
        {
            (options.SkipNegotiation, options.UseStatefulReconnect) = (transport == "skipped", transport == "stateful");
            options.HttpMessageHandlerFactory = _ => new Proxy(choose, _killed);
            options.WebSocketFactory = async (context, token) =>
            {
                TestHost host = choose();
                WebSocket socket = await VirtualBrowser.ServerOf(host).CreateWebSocketClient()
                    .ConnectAsync(context.Uri, token).WaitAsync(_killed[host].Token);
                _killed[host].Token.Register(socket.Abort);
                return socket;
            };
        }).Build();
        await hub.StartAsync();
        return hub;
    }

    /// <returns>The instance's name and its number of visits, such as <c>web0 1</c>.</returns>
    public static Task<string> VisitAsync(HubConnection hub) => hub.InvokeAsync<string>(nameof(RoomHub.Visit));

    private static void Map(WebApplication web)
    {
        web.MapHub<RoomHub>("/rooms/{room}/hub", static options => options.AllowStatefulReconnects = true)
            .RouteToHolder("rooms/{room}");
        web.MapGet("/rooms/{room}", static (string room, Visits visits) => visits.Add(room))
            .RouteToHolder("rooms/{room}");
        web.MapGet("/carts/{id}", static (string id, Visits visits, int status = 200) =>
            Results.Text(visits.Add(id), statusCode: status))
            .RouteToHolder("carts/{id}", keepKey: true);
        web.Use(static (http, next) =>
            http.Request.Query.ContainsKey("denied") ? Results.Redirect("/sign-in").ExecuteAsync(http) : next(http));
    }

    private sealed class Visits(INode node)
    {
        private readonly ConcurrentDictionary<string, int> _counts = new();

        public string Add(string key) => $"{node.Name} {_counts.AddOrUpdate(key, 1, static (_, count) => count + 1)}";
    }

    private sealed class RoomHub(Visits visits) : Hub
    {
        public string Visit() => visits.Add(Context.GetHttpContext()!.Request.Path.Value!.Split('/')[2]);
    }

    private sealed class Proxy(Func<TestHost> choose, Dictionary<TestHost, CancellationTokenSource> killed)
        : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            TestHost host = choose();
            using HttpMessageInvoker server = new(VirtualBrowser.ServerOf(host).CreateHandler());
            Task<HttpResponseMessage> sending = server.SendAsync(request, cancellationToken);
            await ((Task)sending).WaitAsync(killed[host].Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            HttpResponseMessage response = sending.IsCompleted ? await sending : new(HttpStatusCode.BadGateway);
            killed[host].Token.Register(response.Dispose);
            return response;
        }
    }
}
