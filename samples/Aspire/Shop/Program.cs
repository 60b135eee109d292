// Each request calls all replicas and publishes a message. The dashboard shows both in one trace, and the metrics of each node.
using NodeGroups;
using OpenTelemetry;
using Shop;

RpcMethod<string, string> greet = RpcMethod.Create<string, string>("greet");
Topic<string> visits = Topic.Create<string>("visits");

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"), options => options.Name = $"shop-{Environment.ProcessId}");
builder.Services.AddSingleton<Reception>();
builder.Services.AddNodeGroupsHandler(greet, (Reception reception, string name) => reception.Greet(name));
builder.Services.AddNodeGroupsSubscriber(visits, (Reception reception, Rumor<string> _, CancellationToken _) => reception.CountVisitAsync());
builder.Services.AddOpenTelemetry()
    .WithMetrics(metrics => metrics.AddMeter("NodeGroups"))
    .WithTracing(traces => traces.AddSource("Microsoft.AspNetCore", "NodeGroups"))
    .WithLogging()
    .UseOtlpExporter();

WebApplication app = builder.Build();
app.MapGet("/", async (INode node) =>
{
    await node.All.GossipAsync(visits, "/");
    GroupReply<string> replies = await node.All.CallAllAsync(greet, "world");
    return string.Join('\n', replies.Select(reply => reply.HasValue ? reply.Value : $"{reply.Member.Name} failed."));
});
app.MapNodeGroups("/cluster");
app.Run();
