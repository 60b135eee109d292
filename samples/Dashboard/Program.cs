// A web application that shows a cluster of six nodes as a live page. All run in this process: the application's own
// node and five workers, which it calls and sends messages. Each press of Enter lets a worker fail, or starts it again.
//
// Expected output:
//   Open http://127.0.0.1:.../cluster
//   Press Enter to let a worker fail, and again to start it anew. Ctrl+C ends.
//   All 6 nodes are up
using System.Globalization;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using NodeGroups;

RpcMethod<int, int> square = RpcMethod.Create<int, int>("square");
Topic<string> news = Topic.Create<string>("news");

// The page has no authorization here, so it answers only in Development, and only on this machine.
WebApplicationBuilder builder = WebApplication.CreateBuilder(
    new WebApplicationOptions { Args = args, EnvironmentName = Environments.Development });
builder.Logging.SetMinimumLevel(LogLevel.Warning);
if (builder.Configuration["urls"] is null)
{
    builder.WebHost.UseUrls("http://127.0.0.1:0"); // any free port
}

// An application needs no more than this.
builder.Services.AddNodeGroups(options => options.Name = "web");
builder.Services.AddHealthChecks().AddNodeGroups();
WebApplication app = builder.Build();
app.MapHealthChecks("/health");
app.MapNodeGroups("/cluster");
await app.StartAsync();

INode web = app.Services.GetRequiredService<INode>();
Node?[] workers = new Node?[5];
for (int i = 0; i < workers.Length; i++)
{
    workers[i] = await StartWorkerAsync(i);
}

await web.All.WaitForMembersAsync(1 + workers.Length);
string address = app.Services.GetRequiredService<IServer>().Features.Get<IServerAddressesFeature>()!.Addresses.First();
Console.WriteLine($"Open {address}/cluster");
Console.WriteLine("Press Enter to let a worker fail, and again to start it anew. Ctrl+C ends.");
Console.WriteLine((await web.GetClusterStatusAsync()).Summary);

using CancellationTokenSource ending = new();
Task traffic = MakeTrafficAsync(ending.Token);
CancellationToken stopping = app.Lifetime.ApplicationStopping;
for (int presses = 0; await ReadEnterAsync(); presses++)
{
    int which = presses / 2 % workers.Length;
    if (workers[which] is { } worker)
    {
        worker.Abort();
        workers[which] = null;
        Console.WriteLine($"{worker.Name} has failed");
    }
    else
    {
        workers[which] = await StartWorkerAsync(which);
        Console.WriteLine($"{workers[which]!.Name} runs again");
    }
}

await ending.CancelAsync();
await traffic;
foreach (Node? worker in workers)
{
    await (worker?.DisposeAsync() ?? ValueTask.CompletedTask);
}

await app.StopAsync();
await app.DisposeAsync();

async Task<Node> StartWorkerAsync(int index)
{
    NodeOptions options = new()
    {
        Name = string.Create(CultureInfo.InvariantCulture, $"worker-{index + 1}"),
        Seeds = { web.Address },
    };
    options.Handle(square, (value, call, ct) => ValueTask.FromResult(value * value));
    Node worker = await Node.StartAsync(options);
    await worker.JoinAsync(index % 2 == 0 ? "orders" : "payments");
    return worker;
}

async Task MakeTrafficAsync(CancellationToken cancellationToken)
{
    using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(100));
    while (!cancellationToken.IsCancellationRequested)
    {
        await web.All.CallAllAsync(square, 7, CancellationToken.None);
        await web.All.GossipAsync(news, "A message for all.", CancellationToken.None);
        await timer.WaitForNextTickAsync(CancellationToken.None);
    }
}

// Returns false at the end of the input, or when the application stops.
async Task<bool> ReadEnterAsync()
{
    try
    {
        return await Task.Run(Console.ReadLine, stopping).WaitAsync(stopping) is not null;
    }
    catch (OperationCanceledException)
    {
        return false;
    }
}
