// Planning poker with its rooms in a dictionary. Browsers share a room through three instances: docs/routing.md.
//
// Expected output:
//   web-1 runs as process ...
//   web-2 runs as process ...
//   web-3 runs as process ...
//   Open http://127.0.0.1:... in two windows.
//   Enter 1, 2 or 3 to kill that instance, and again to start it anew. Enter d to replace all. Ctrl+C ends.
using System.Collections.Concurrent;
using Launching;
using Microsoft.AspNetCore.SignalR;
using NodeGroups;

if (args is not [InstanceProcess.Command, .. string[] settings])
{
    await using Launcher launcher = new();
    await Proxy.RunAsync(launcher, args);
    return;
}

WebApplicationBuilder builder = WebApplication.CreateBuilder(settings);
builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
builder.Services.AddNodeGroupsRouting().AddSignalR();
builder.Services.AddSingleton<ConcurrentDictionary<string, Room>>();
WebApplication app = builder.Build();
app.MapGet("/", () => Results.File(Path.Combine(AppContext.BaseDirectory, "page.html"), "text/html"));
app.MapGet(
    "/signalr.js", () => Results.File(Path.Combine(AppContext.BaseDirectory, "signalr.min.js"), "text/javascript"));

// All connections of a room meet on one instance, so the hub is that of a single server.
app.MapHub<RoomHub>("/rooms/{room}/hub").RouteToHolder("rooms/{room}");
await InstanceProcess.ServeAsync(app);

internal sealed class Room
{
    public SemaphoreSlim Lock { get; } = new(1);

    /// <summary>Gets the card of each connection; null before its vote.</summary>
    public Dictionary<string, int?> Cards { get; } = [];
}

internal sealed class RoomHub(ConcurrentDictionary<string, Room> rooms, INode node) : Hub
{
    // With long polling, SignalR gives a hub the path, but no route values.
    private string Name => Context.GetHttpContext()!.Request.Path.Value!.Split('/')[2];

    public override async Task OnConnectedAsync()
    {
        await Groups.AddToGroupAsync(Context.ConnectionId, Name);
        await Vote(null);
    }

    public override Task OnDisconnectedAsync(Exception? exception) =>
        ChangeAsync(cards => cards.Remove(Context.ConnectionId));

    public Task Vote(int? card) => ChangeAsync(cards => cards[Context.ConnectionId] = card);

    private async Task ChangeAsync(Action<Dictionary<string, int?>> change)
    {
        Room room = rooms.GetOrAdd(Name, _ => new Room());
        await room.Lock.WaitAsync();
        try
        {
            change(room.Cards);
            await Clients.Group(Name).SendAsync("Show", room.Cards.Values.Order().ToArray(), node.Name);
        }
        finally
        {
            room.Lock.Release();
        }
    }
}
