using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.SignalR;

namespace NodeGroups.UpgradeHost;

/// <summary>Connects a SignalR client to this instance, and streams to those of the others. It finds each by presence,
/// requests a result from it, adds it to a group, and then addresses it in four forms by turns.</summary>
internal sealed class HubCheck(INode node, WebApplication app) : StreamCheck(node.Name)
{
    private const string ReceiveMethod = "Receive";
    private const string NameMethod = "GetName";

    private readonly IHubContext<UpgradeHub> _hub = app.Services.GetRequiredService<IHubContext<UpgradeHub>>();
    private readonly IHubPresence<UpgradeHub> _presence = app.Services.GetRequiredService<IHubPresence<UpgradeHub>>();
    private readonly HubConnection _client = new HubConnectionBuilder()
        .WithUrl(app.Urls.Single() + UpgradeHub.Path, HttpTransportType.WebSockets, options =>
        {
            options.SkipNegotiation = true;
            options.WebSocketConfiguration = socket => socket.Proxy = null;
        })
        .Build();

    public override async Task StartAsync()
    {
        _client.On(NameMethod, () => node.Name);
        _client.On<StreamMessage>(ReceiveMethod, message =>
        {
            // A message to all clients belongs to the stream of only one.
            if (message.Recipient == node.Name)
            {
                OnReceived(message);
            }
        });
        await _client.StartAsync();
        await _client.InvokeAsync<string>(nameof(UpgradeHub.GetConnectionId));
    }

    public override async Task StopAsync()
    {
        await _client.DisposeAsync();
        await base.StopAsync();
    }

    protected override async Task<Func<StreamMessage, Task>> ConnectAsync(string peer, CancellationToken limit)
    {
        string connection = await FindConnectionAsync(peer, limit);
        string answer = await _hub.Clients.Client(connection).InvokeAsync<string>(NameMethod, limit);
        if (answer != peer)
        {
            Findings.RecordProblem($"The client of {peer} answered '{answer}'.");
        }

        string group = $"{node.Name} to {peer}";
        await _hub.Groups.AddToGroupAsync(connection, group, limit);
        IClientProxy[] routes =
            [_hub.Clients.All, _hub.Clients.Group(group), _hub.Clients.User(peer), _hub.Clients.Client(connection)];
        return message =>
            routes[message.Number % routes.Length].SendAsync(ReceiveMethod, message, CancellationToken.None);
    }

    private async Task<string> FindConnectionAsync(string user, CancellationToken limit)
    {
        IReadOnlyList<PresentConnection> connections = [];
        await WaitForAsync($"the client of {user} to be online", IsOnlineAsync, limit);
        return connections.Single().ConnectionId;

        async Task<bool> IsOnlineAsync()
        {
            connections = (await _presence.GetUserAsync(user, CancellationToken.None)).Connections;
            return connections.Count > 0;
        }
    }
}
