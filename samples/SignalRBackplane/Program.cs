// Reaches the SignalR clients of another instance, without Redis: docs/signalr.md.
// Expected output:
//   Bob reads: Ada says hello.
//   Ada is online on web-1.
//   Bob is online on web-2.
//   Bob reads: Your order has shipped.
//   Bob answers web-1: Tea, please.
using System.Threading.Channels;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using NodeGroups;
using NodeGroups.SignalR;

await using WebApplication web1 = await StartInstanceAsync("web-1", seed: null);
await using WebApplication web2 = await StartInstanceAsync("web-2", seed: web1);

// Ada and Bob are connected to different instances.
await using HubConnection ada = await ConnectAsync("Ada", web1);
await using HubConnection bob = await ConnectAsync("Bob", web2);
Channel<string> bobsScreen = Channel.CreateUnbounded<string>();
bob.On("Show", async (string text) => await bobsScreen.Writer.WriteAsync(text));
bob.On("Ask", (string question) => "Tea, please.");

// A group has members on both.
await ada.InvokeAsync("Join", "kitchen");
await bob.InvokeAsync("Join", "kitchen");
await ada.InvokeAsync("Say", "kitchen", "hello");
Console.WriteLine($"Bob reads: {await bobsScreen.Reader.ReadAsync()}");

// Any instance can find out who is online.
HubPresence kitchen = await web1.Services.GetRequiredService<IHubPresence<ChatHub>>().GetGroupAsync("kitchen");
foreach (PresentConnection connection in kitchen.Connections.OrderBy(connection => connection.UserId))
{
    Console.WriteLine($"{connection.UserId} is online on {connection.Server.Name}.");
}

// Code outside the hub reaches a user on whichever instance, and can wait for a client's answer.
IHubClients clients = web1.Services.GetRequiredService<IHubContext<ChatHub>>().Clients;
await clients.User("Bob").SendAsync("Show", "Your order has shipped.");
Console.WriteLine($"Bob reads: {await bobsScreen.Reader.ReadAsync()}");

using CancellationTokenSource patience = new(TimeSpan.FromSeconds(30));
string answer = await clients.Client(bob.ConnectionId!).InvokeAsync<string>("Ask", "Tea or coffee?", patience.Token);
Console.WriteLine($"Bob answers web-1: {answer}");

await web2.StopAsync();
await web1.StopAsync();

static async Task<WebApplication> StartInstanceAsync(string name, WebApplication? seed)
{
    WebApplicationBuilder builder = WebApplication.CreateBuilder();
    builder.WebHost.UseUrls("http://127.0.0.1:0"); // any free port
    builder.Configuration["Logging:LogLevel:Default"] = "Warning";
    builder.Services.AddSingleton<IUserIdProvider, NameFromQuery>();

    // Each instance runs a node, which finds the others through a seed node.
    builder.Services.AddNodeGroups(options =>
    {
        options.Name = name;
        if (seed is not null)
        {
            options.Seeds.Add(seed.Services.GetRequiredService<INode>().Address);
        }
    });

    // This line makes the nodes SignalR's backplane.
    builder.Services.AddSignalR().AddNodeGroups();

    WebApplication app = builder.Build();
    app.MapHub<ChatHub>("/chat");
    await app.StartAsync();
    return app;
}

static async Task<HubConnection> ConnectAsync(string user, WebApplication instance)
{
    HubConnection connection = new HubConnectionBuilder().WithUrl($"{instance.Urls.First()}/chat?user={user}").Build();
    await connection.StartAsync();
    return connection;
}

/// <summary>An ordinary hub, which knows nothing of other instances.</summary>
internal sealed class ChatHub : Hub
{
    public Task Join(string room) => Groups.AddToGroupAsync(Context.ConnectionId, room);

    public Task Say(string room, string text) =>
        Clients.OthersInGroup(room).SendAsync("Show", $"{Context.UserIdentifier} says {text}.");
}

/// <summary>Stands for your sign-in: it believes the name that a client gives.</summary>
internal sealed class NameFromQuery : IUserIdProvider
{
    public string? GetUserId(HubConnectionContext connection) => connection.GetHttpContext()?.Request.Query["user"];
}
