// The application of the trial "routing". Each instance holds the key jobs/NAME. It also compiles against the newest
// release.
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.SignalR;
using NodeGroups;

WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(args);
builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups")).AddNodeGroupsRouting().AddSignalR();
await using WebApplication app = builder.Build();
app.MapHub<NameHub>("/hub");
app.MapGet("/hold", static async (IHolders holders, INode node, IHostApplicationLifetime lifetime) =>
{
    lifetime.ApplicationStopping.Register((await holders.TryHoldAsync($"jobs/{node.Name}"))!.Dispose);
});
RouteGroupBuilder job = app.MapGroup("/jobs/{id}").RouteToHolder("jobs/{id}");
job.MapGet("/name", static async (HttpContext http, INode node, int milliseconds = 0) =>
{
    http.Features.Get<IHttpMetricsTagsFeature>()?.Tags.Add(new("tenant", 7));
    await Task.Delay(milliseconds);
    return node.Name;
});
job.MapPost("/echo", [RequestSizeLimit(2_000_000)] static async (Stream body) =>
{
    using MemoryStream copy = new();
    await body.CopyToAsync(copy);
    return Results.Bytes(copy.ToArray());
});
job.MapGet("/pause", static async (HttpResponse response, int seconds) =>
{
    await response.WriteAsync("before ");
    await Task.Delay(TimeSpan.FromSeconds(seconds));
    await response.WriteAsync("after");
    await response.CompleteAsync();
});
job.MapGet("/fail", static async (HttpResponse response) =>
{
    await response.WriteAsync("half");
    throw new InvalidDataException("It fails on purpose.");
});
await app.RunAsync();

internal sealed class NameHub(INode node) : Hub
{
    public string Name() => node.Name;
}
