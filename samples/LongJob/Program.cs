// A long job runs on one of three instances. A browser follows and cancels it through any instance: docs/routing.md.
//
// Expected output:
//   web-1 runs as process ...
//   web-2 runs as process ...
//   web-3 runs as process ...
//   Open http://127.0.0.1:... in two windows.
//   Enter 1, 2 or 3 to kill that instance, and again to start it anew. Enter d to replace all. Ctrl+C ends.
using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Launching;
using NodeGroups;

if (args is not [InstanceProcess.Command, .. string[] settings])
{
    await using Launcher launcher = new();
    await Proxy.RunAsync(launcher, args);
    return;
}

WebApplicationBuilder builder = WebApplication.CreateBuilder(settings);
builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
builder.Services.AddNodeGroupsRouting();
WebApplication app = builder.Build();
app.MapGet("/", () => Results.File(Path.Combine(AppContext.BaseDirectory, "page.html"), "text/html"));

// All requests for one job run on the same instance, so a dictionary is enough. The kept key finds its result.
ConcurrentDictionary<int, Job> jobs = new();
RouteGroupBuilder job = app.MapGroup("/jobs/{id:int}").RouteToHolder("jobs/{id}", keepKey: true);
job.MapPost("", StartAsync);
job.MapGet("/events", (int id, INode node, CancellationToken gone) => Results.ServerSentEvents(FollowAsync(id, node, gone)));
job.MapDelete("", (int id) => jobs.GetValueOrDefault(id)?.Cancellation.Cancel());
await InstanceProcess.ServeAsync(app);

async Task<IResult> StartAsync(int id, IHolders holders)
{
    if (await holders.TryHoldAsync($"jobs/{id}") is not { } hold)
    {
        return Results.Conflict();
    }

    _ = RunAsync(jobs[id] = new Job(CancellationTokenSource.CreateLinkedTokenSource(hold.Lost)), hold);
    return Results.Accepted();
}

// A shutdown waits for the hold, up to 30 seconds by default.
static async Task RunAsync(Job running, IKeyHold hold)
{
    using (hold)
    {
        while (running.Percent < 100 && !running.Cancellation.IsCancellationRequested)
        {
            await Task.Delay(200);
            running.Percent++;
        }

        running.State = running.Percent == 100 ? "finished" : "cancelled";
    }
}

// The stream also shows a job that another window starts. At a shutdown, it ends with the job.
async IAsyncEnumerable<Progress> FollowAsync(int id, INode node, [EnumeratorCancellation] CancellationToken gone)
{
    Progress progress;
    do
    {
        Job? followed = jobs.GetValueOrDefault(id);
        yield return progress = new Progress(followed?.State ?? "not running", followed?.Percent ?? 0, node.Name);
        await Task.Delay(200, gone);
    }
    while (progress.State == "running" || !app.Lifetime.ApplicationStopping.IsCancellationRequested);
}

internal sealed record Job(CancellationTokenSource Cancellation)
{
    public int Percent { get; set; }

    public string State { get; set; } = "running";
}

internal sealed record Progress(string State, int Percent, string Instance);
