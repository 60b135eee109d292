using System.Diagnostics;
using System.IO.Pipelines;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace NodeGroups.Campaign;

/// <summary>Sends the requests that the clients of a hub send on each transport, and plain ones to the same rooms. Any
/// instance takes a client's next request, as behind a proxy. See <see cref="RoomRule"/>.</summary>
internal sealed class RoomWorkload(IServiceProvider services, RoomServer rooms) : Workload(services)
{
    private const int Rooms = 2;

    private TestServer _server = null!;

    private enum Transport
    {
        Socket,
        SkippedNegotiation,
        StatefulSocket,
        Events,
        Polls,
    }

    private RoomRule Rule => Shop.Share(() => new RoomRule(Shop));

    private Client[] Clients => Shop.Share<Client[]>(static () =>
        [.. from room in Enumerable.Range(0, Rooms) from kind in Enum.GetValues<Transport>() select new Client(
            room, kind)]);

    public static void AddTo(IHostApplicationBuilder host, Shop _)
    {
        host.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);
        host.Services.AddNodeGroupsRouting().AddRouting();
        host.Services.AddSingleton(static _ => new DiagnosticListener("rooms")).AddSingleton<RoomServer>();
    }

    public override async Task OpenAsync(CancellationToken cancellationToken) =>
        _server = await rooms.StartAsync(cancellationToken);

    public override Task RunAsync(CancellationToken stopping) => RepeatAsync(
        token =>
        {
            Client client = Referee.Choose(Clients);
            _ = Shop.HasLoad && !rooms.IsStopping ? Instance.WatchAsync(() => StepAsync(client), token) : null;
            return Task.CompletedTask;
        },
        stopping);

    public override async Task ServeAsync()
    {
        (int status, _) = await SendAsync("GET", $"/rooms/{Referee.Random.Next(Rooms)}");
        if (status != StatusCodes.Status200OK && IsUndisturbed())
        {
            Report($"A request for a room got the status {status} without a fault.");
        }
    }

    /// <remarks>A handler can outlive the web server of its instance, which then accepts no request.</remarks>
    public override Task FollowUpAsync() => rooms.IsStopping ? Task.CompletedTask : ServeAsync();

    public override void OnKilled(NodeId killed)
    {
        Rule.OnKilled(killed);
        foreach (Client client in Clients.Where(client => client.Entry == killed))
        {
            client.Entry = NodeId.None;
        }
    }

    public override async Task<string?> FindTroubleAsync() =>
        await SendAsync(
            "GET", $"/rooms/{Referee.Random.Next(Rooms)}") is (not StatusCodes.Status200OK and int status, _)
            ? $"gets the status {status} for a room"
            : null;

    public override Task CheckAllAsync()
    {
        Rule.CheckAtRest();
        return Task.CompletedTask;
    }

    private bool IsUndisturbed() =>
        !Ward.HadTrouble && !Ward.HadFaultSince(Now - TimeSpan.FromSeconds(15)) && !Instance.IsOutOfTime;

    /// <summary>Negotiates, opens the client's transport, or sends beside that.</summary>
    private async Task StepAsync(Client client)
    {
        string hub = $"/rooms/{client.Room}/hub";
        if (!client.Entry.IsNone)
        {
            bool sendsRequests = client is { Token: not null, Transport: Transport.Events or Transport.Polls };
            await (sendsRequests ? SendAsync("POST", hub, client.Token) : Task.CompletedTask);
            return;
        }

        client.Entry = Node.Id;
        if (client is { Token: null, Transport: not Transport.SkippedNegotiation })
        {
            client.Token = await SendAsync("POST", $"{hub}/negotiate") is (StatusCodes.Status200OK, string json)
                ? JsonElement.Parse(json).GetProperty("connectionToken").GetString()
                : null;
        }
        else
        {
            (int status, _) = await SendAsync("GET", hub, client.Token, client.Transport);
            bool reusesToken = client.Transport == Transport.StatefulSocket
                ? status != StatusCodes.Status404NotFound
                : client.Transport == Transport.Polls && status == StatusCodes.Status200OK;
            client.Token = reusesToken ? client.Token : null;
        }

        client.Entry = NodeId.None;
    }

    /// <returns>The whole response; the status is 0 if it was cut.</returns>
    private async Task<(int Status, string Body)> SendAsync(
        string method, string path, string? token = null, Transport transport = Transport.Polls)
    {
        try
        {
            HttpContext response = await _server.SendAsync(http =>
            {
                // The usual identifier comes from the real clock, and the hop sends it.
                (http.Request.Method, http.Request.Path, http.TraceIdentifier) = (method, path, "request");
                http.Request.QueryString = token is null ? default : QueryString.Create("id", token);
                if (transport == Transport.Events)
                {
                    http.Request.Headers.Accept = "text/event-stream";
                }
                else if (transport != Transport.Polls)
                {
                    http.Request.Headers.Upgrade = "websocket";
                    http.Features.Set<IHttpUpgradeFeature>(new SilentSocket(http));
                }
            });
            using StreamReader body = new(response.Response.Body);
            return (response.Response.StatusCode, await body.ReadToEndAsync());
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            return (0, "");
        }
    }

    private sealed record Client(int Room, Transport Transport)
    {
        public string? Token { get; set; }

        /// <summary>Gets or sets the instance that has its negotiation or its transport; none between those.</summary>
        public NodeId Entry { get; set; } = NodeId.None;
    }

    private sealed class SilentSocket(HttpContext http) : IHttpUpgradeFeature
    {
        public bool IsUpgradableRequest => true;

        public async Task<Stream> UpgradeAsync()
        {
            http.Response.StatusCode = StatusCodes.Status101SwitchingProtocols;
            await http.Response.Body.FlushAsync();
            return new Pipe().Reader.AsStream();
        }
    }
}
