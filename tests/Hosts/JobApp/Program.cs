// The application of the trial "starts". It runs a job on one instance, and prints its members. It also compiles
// against the newest release.
//   JobApp --NodeGroups:SETTING=VALUE...
//   JobApp --WebServer URL                   runs a web server without a node
using NodeGroups;
using NodeGroups.DeployedApp;
using NodeGroups.JobApp;

if (args is ["--WebServer", string url, ..])
{
    await using WebApplication server = WebApplication.CreateSlimBuilder(args).Build();
    server.Lifetime.ApplicationStarted.Register(static () => Journal.Write("ready"));
    await server.RunAsync(url);
    return 0;
}

HostApplicationBuilder builder = Host.CreateApplicationBuilder(args);
builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
builder.Services.AddHostedServiceOnOne<Job>("job");
builder.Services.AddHostedService<MemberPrinter>();

IHost app = builder.Build();
IHostApplicationLifetime lifetime = app.Services.GetRequiredService<IHostApplicationLifetime>();
lifetime.ApplicationStarted.Register(static () => Journal.Write("ready"));
CancellationToken stopping = lifetime.ApplicationStopping;
try
{
    await app.RunAsync();
    return 0;
}
catch (OperationCanceledException) when (stopping.IsCancellationRequested)
{
    return 0;
}
catch (Exception exception)
{
    Console.WriteLine($"error: {exception.GetType().Name}: {exception.Message.ReplaceLineEndings(" ")}");
    return 1;
}
