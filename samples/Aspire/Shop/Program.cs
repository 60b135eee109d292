// Each request calls all replicas. The dashboard shows that call as a trace, and the metrics of each node.
using NodeGroups;
using OpenTelemetry;

RpcMethod<string, string> greet = RpcMethod.Create<string, string>("greet");

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"), options =>
{
    options.Name = $"shop-{Environment.ProcessId}";
    options.Handle(greet, (name, call, ct) => ValueTask.FromResult($"Hello {name}, this is {options.Name}."));
});
builder.Services.AddOpenTelemetry()
    .WithMetrics(metrics => metrics.AddMeter("NodeGroups"))
    .WithTracing(traces => traces.AddSource("Microsoft.AspNetCore", "NodeGroups"))
    .WithLogging()
    .UseOtlpExporter();

WebApplication app = builder.Build();
app.MapGet("/", async (INode node) =>
{
    GroupReply<string> replies = await node.All.CallAllAsync(greet, "world");
    return string.Join('\n', replies.Select(reply => reply.HasValue ? reply.Value : $"{reply.Member.Name} failed."));
});
app.MapNodeGroups("/cluster");
app.Run();
