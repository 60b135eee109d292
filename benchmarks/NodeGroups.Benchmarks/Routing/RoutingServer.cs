using System.CommandLine;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using NodeGroups.Benchmarks.Sessions;
using Yarp.ReverseProxy.Forwarder;

namespace NodeGroups.Benchmarks.Routing;

/// <summary>A web application with the same endpoints under three prefixes: <c>/direct</c> runs them, <c>/routed</c>
/// goes to their holder, and <c>/yarp</c> goes to another server's <c>/direct</c>.</summary>
internal static class RoutingServer
{
    public const string Name = "routing-server";
    public const string WithoutRouting = "ROUTING_OFF";
    public const int LargeBytes = 50_000_000;

    private static readonly byte[] s_block = new byte[50_000];

    public static Command Create() => SessionServer.Create(Name, "routing", Build);

    private static WebApplication Build()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(static kestrel => kestrel.Limits.MaxRequestBodySize = null);
        builder.Services.AddHttpForwarder().AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
        bool hasRouting = builder.Configuration[WithoutRouting] is null;
        if (hasRouting)
        {
            builder.Services.AddNodeGroupsRouting();
        }

        WebApplication application = builder.Build();
        Map(application.MapGroup("/direct"));
        if (hasRouting)
        {
            Map(application.MapGroup("/routed").RouteToHolder("job"));
            application.MapGet("/hold", static async (IHolders holders, IHostApplicationLifetime lifetime) =>
            {
                lifetime.ApplicationStopping.Register((await holders.TryHoldAsync("job"))!.Dispose);
            });
        }

        string target = "";
        HttpMessageInvoker client = new(new SocketsHttpHandler { UseProxy = false, UseCookies = false });
        application.MapGet("/target", (string url) => target = url);
        application.Map("/yarp/{path}", async (HttpContext http, string path, IHttpForwarder forwarder) =>
        {
            http.Request.Path = $"/direct/{path}";
            await forwarder.SendAsync(http, target, client);
        });
        application.MapGet("/heap", static () => GC.GetTotalMemory(forceFullCollection: true));
        return application;
    }

    private static void Map(RouteGroupBuilder group)
    {
        group.MapGet("/name", static () => "job");
        group.MapPost("/sum", static (int[] numbers) => numbers.Sum());
        group.MapPost("/upload", static (Stream body) => body.CopyToAsync(Stream.Null));
        group.MapGet("/download", static async (HttpContext http) =>
        {
            for (int sent = 0; sent < LargeBytes; sent += s_block.Length)
            {
                await http.Response.Body.WriteAsync(s_block, http.RequestAborted);
            }
        });
    }
}
