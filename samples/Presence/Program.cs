// Tracks who is online in which room, with local reads and with events: docs/channels.md. Expected output:
//   ada has joined. The lobby has: ada
//   bob has joined. The lobby has: ada, bob
//   eve has joined. The lobby has: ada, bob, eve
//   web-2 crashes.
//   bob has left. The lobby has: ada, eve
//   web-3 shuts down.
//   eve has left. The lobby has: ada
using NodeGroups;
using PresenceSample;

await using Node web1 = await Node.StartAsync(new NodeOptions { Name = "web-1" });
await using Node web2 = await Node.StartAsync(new NodeOptions { Name = "web-2", Seeds = { web1.Address } });
await using Node web3 = await Node.StartAsync(new NodeOptions { Name = "web-3", Seeds = { web1.Address } });
using PresenceTracker presence1 = await StartTrackerAsync(web1);
using PresenceTracker presence2 = await StartTrackerAsync(web2);
using PresenceTracker presence3 = await StartTrackerAsync(web3);

presence1.Join(new Visit("lobby", "ada", "laptop"));
await ShowNextChangeAsync();

// Ada's second connection causes no event, and neither does its loss in the crash.
presence2.Join(new Visit("lobby", "ada", "phone"));
presence2.Join(new Visit("lobby", "bob", "laptop"));
await ShowNextChangeAsync();

presence3.Join(new Visit("lobby", "eve", "laptop"));
await ShowNextChangeAsync();

Console.WriteLine("web-2 crashes.");
web2.Abort();
await ShowNextChangeAsync();

Console.WriteLine("web-3 shuts down.");
await web3.DisposeAsync();
await ShowNextChangeAsync();

// A hosted application registers the tracker, and a TimeProvider, instead:
//   builder.Services.AddSingleton(TimeProvider.System).AddSingleton<PresenceTracker>();
//   builder.Services.AddHostedService(services => services.GetRequiredService<PresenceTracker>());
static async Task<PresenceTracker> StartTrackerAsync(INode node)
{
    PresenceTracker tracker = new(node, TimeProvider.System);
    await tracker.StartAsync(CancellationToken.None);
    return tracker;
}

// Shows what web-1 sees.
async Task ShowNextChangeAsync()
{
    PresenceChange change = await presence1.Changes.ReadAsync();
    string users = string.Join(", ", presence1.GetUsers(change.Room));
    Console.WriteLine($"{change.User} has {(change.IsOnline ? "joined" : "left")}. The {change.Room} has: {users}");
}
