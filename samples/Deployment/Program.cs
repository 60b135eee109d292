// A web application with sign-in and sessions, whose instances form a cluster. compose.yaml, orders@.service and
// kubernetes.yaml each deploy three of them. Without those, one runs alone until Ctrl+C, with its shop at /shop:
//   dotnet run --urls http://127.0.0.1:8080
using Deployment;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Diagnostics.HealthChecks;
using NodeGroups;
using NodeGroups.Values;

// After an unhandled exception, .NET aborts by a signal that Linux drops for a container's process 1: it would crash or
// hang. So the program always ends with an exit code.
AppDomain.CurrentDomain.UnhandledException += (_, failure) =>
{
    Report($"{failure.ExceptionObject}");
    Environment.Exit(NodeExitCode.Failure);
};

RpcMethod<string, string> greet = RpcMethod.Create<string, string>("greet");

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning); // or each probe is logged
builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
builder.Services.AddNodeGroupsHandler(greet, (INode node, string name) => $"{node.Name} greets {name}");
builder.Services.AddHealthChecks().AddNodeGroups();
builder.AddKeyRing();
builder.AddSessionsAndSignIn();
builder.Services.AddAuthentication().AddScheme<AuthenticationSchemeOptions, OperatorAuthentication>("operator", null);
builder.Services.AddAuthorization();

WebApplication app = builder.Build();
await app.CreateFirstKeyAsync();
app.UseSession().UseAntiforgery();
app.MapShop();
app.MapHealthChecks("/health/ready", new HealthCheckOptions { Predicate = check => check.Tags.Contains("ready") });
app.MapHealthChecks("/health/live", new HealthCheckOptions { Predicate = check => check.Tags.Contains("live") });

// Any copy can answer: it calls all. One line for each member.
app.MapGet("/", async (INode node, CancellationToken ct) => string.Join('\n',
    from reply in await node.All.CallAllAsync(greet, node.Name, ct)
    select reply.HasValue ? reply.Value : $"{reply.Member.Name}: {reply.Error?.Message}"));

// The scheme keeps the shop's customers out.
app.MapNodeGroups("/cluster").RequireAuthorization(new AuthorizeAttribute { AuthenticationSchemes = "operator" });

CancellationToken stopping = app.Lifetime.ApplicationStopping;
try
{
    await app.RunAsync();
    return NodeExitCode.Success;
}
catch (OperationCanceledException) when (stopping.IsCancellationRequested)
{
    return NodeExitCode.Success; // stopped while the web server started
}
catch (Exception exception)
    when (exception is NodeOptionsException or TransportException or DataFolderException or JoinFailedException)
{
    Report($"error: {exception.Message}");
    return exception switch
    {
        NodeOptionsException => NodeExitCode.Usage,
        TransportException => NodeExitCode.AddressUnavailable,
        DataFolderException => NodeExitCode.DataFolderUnavailable,
        _ => NodeExitCode.JoinFailed,
    };
}

static void Report(string text)
{
    try
    {
        Console.Error.WriteLine(text);
    }
    catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
    {
        // Standard error is full or closed. The exit code must still tell the cause.
    }
}
