using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.Metrics.Testing;
using Microsoft.Extensions.Logging;

namespace NodeGroups.SignalR.Tests;

internal sealed class ChatHub : Hub
{
    public string GetId() => Context.ConnectionId;
}

internal sealed class OtherHub : Hub;

/// <summary>One web server with its node.</summary>
internal sealed class Server(WebApplication app)
{
    public WebApplication App => app;

    public INode Node => Get<INode>();

    public IHubClients Clients => Get<IHubContext<ChatHub>>().Clients;

    public IGroupManager Groups => Get<IHubContext<ChatHub>>().Groups;

    public HubLifetimeManager<ChatHub> Manager => Get<HubLifetimeManager<ChatHub>>();

    public IHubPresence<ChatHub> Presence => Get<IHubPresence<ChatHub>>();

    public IEnumerable<int> Events =>
        app.Services.GetFakeLogCollector().GetSnapshot().Select(static line => line.Id.Id);

    public T Get<T>()
        where T : notnull => app.Services.GetRequiredService<T>();

    public MetricCollector<long> Collect(string metric) => new(
        Get<IMeterFactory>(), NodeGroupsTelemetry.SourceName, $"nodegroups.signalr.{metric}");
}

/// <summary>The Kestrel servers and the clients of a test. It ends them all.</summary>
internal sealed class Farm(string protocol = "json", HttpTransportType transport = HttpTransportType.WebSockets)
    : IAsyncDisposable
{
    private readonly List<Server> _servers = [];
    private readonly List<Client> _clients = [];

    public Server this[int index] => _servers[index];

    public async Task<Farm> StartManyAsync(int count)
    {
        for (int i = 0; i < count; i++)
        {
            await StartAsync();
        }

        return this;
    }

    /// <param name="hasMessagePack">Whether the server has that protocol besides JSON.</param>
    /// <param name="node">A node of the test; null for one of the container.</param>
    public async Task<Server> StartAsync(bool hasMessagePack = true, INode? node = null)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Logging.AddFakeLogging().SetMinimumLevel(LogLevel.Warning);
        if (node is null)
        {
            builder.Services.AddNodeGroups(Configure);
        }
        else
        {
            builder.Services.AddSingleton(node);
        }

        builder.Services.AddSingleton<IUserIdProvider, UserFromQuery>();
        ISignalRServerBuilder signalR = builder.Services.AddSignalR().AddNodeGroups();
        if (hasMessagePack)
        {
            signalR.AddMessagePackProtocol();
        }

        Server server = new(builder.Build());
        server.App.MapHub<ChatHub>("/chat", static options => options.AllowStatefulReconnects = true);
        server.App.MapHub<OtherHub>("/other");
        await server.App.StartAsync();
        _servers.Add(server);

        // A server that has opened its channel is known to all that its node had in view.
        await server.Node.All.WaitForMembersAsync(_servers.Count(static one => !one.Node.Stopped.IsCompleted));
        await server.Presence.GetAllAsync();
        return server;
    }

    public async Task<Client> ConnectAsync(
        Server server, string user = "", Action<IHubConnectionBuilder, string>? configure = null)
    {
        string url = $"{server.App.Urls.First()}/chat?user={user}";
        IHubConnectionBuilder builder = new HubConnectionBuilder().WithUrl(url, transport);
        if (protocol == "messagepack")
        {
            builder.AddMessagePackProtocol();
        }

        configure?.Invoke(builder, url);
        Client client = new(builder.Build());
        _clients.Add(client);
        await client.StartAsync();
        return client;
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_clients.Select(static client => client.Connection.DisposeAsync().AsTask()));
        await Task.WhenAll(_servers.Select(static server => server.App.DisposeAsync().AsTask()));
    }

    private void Configure(NodeOptions options)
    {
        options.Name = $"s{_servers.Count}";
        foreach (Server server in _servers.Where(static server => !server.Node.Stopped.IsCompleted))
        {
            options.Seeds.Add(server.Node.Address);
        }
    }

    private sealed class UserFromQuery : IUserIdProvider
    {
        public string? GetUserId(HubConnectionContext connection) => connection.GetHttpContext()?.Request.Query["user"];
    }
}
