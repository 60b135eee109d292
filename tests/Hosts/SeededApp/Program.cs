// A web application that uses its cache and its hub before Run, as seeding does. Tests run it unchanged in a test cluster.
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Distributed;
using NodeGroups;
using SeededApp;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
builder.Services.AddNodeGroupsDistributedCache();
builder.Services.AddSignalR().AddNodeGroups();
builder.Services.AddOpenTelemetry().WithTracing(traces => traces.AddSource("NodeGroups"));

await using WebApplication app = builder.Build();
await app.Services.GetRequiredService<IHubContext<NewsHub>>().Clients.All.SendAsync("Seeding");
IDistributedCache cache = app.Services.GetRequiredService<IDistributedCache>();
await cache.SetStringAsync("starts", $"{await cache.GetStringAsync("starts")}+");
switch (app.Configuration["End"])
{
    case "return":
        return;
    case "throw":
        throw new InvalidDataException("The seeding has failed.");
}

app.MapHub<NewsHub>("/news");
app.MapGet("/", async () => $"{app.Environment.ApplicationName} {await cache.GetStringAsync("starts")}");
app.Run();
