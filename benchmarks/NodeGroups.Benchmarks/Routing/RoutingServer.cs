using System.Collections.Concurrent;
using System.CommandLine;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using NodeGroups.Benchmarks.Peers;
using NodeGroups.Benchmarks.Sessions;
using Yarp.ReverseProxy.Forwarder;

namespace NodeGroups.Benchmarks.Routing;

/// <summary>A web application with the same endpoints under three prefixes: <c>/direct</c> runs them, <c>/routed</c>
/// goes to their holder, and <c>/yarp/http</c> and <c>/yarp/https</c> go to another server's <c>/direct</c>.</summary>
internal static class RoutingServer
{
    public const string Name = "routing-server";
    public const string WithoutRouting = "ROUTING_OFF";
    public const string HubPath = "/direct/hub";
    public const int LargeBytes = 50_000_000;

    private static readonly byte[] s_block = new byte[50_000];

    public static Command Create() => SessionServer.Create(Name, "routing", Build);

    private static WebApplication Build()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(static kestrel =>
        {
            kestrel.Limits.MaxRequestBodySize = null;
            kestrel.Listen(IPAddress.Loopback, 0);
            kestrel.Listen(IPAddress.Loopback, 0, static listen =>
            {
                // With HTTP/2, all requests would share one connection, and YARP would be slower.
                listen.Protocols = HttpProtocols.Http1;
                using LoopbackCertificate files = new();
                listen.UseHttps(X509Certificate2.CreateFromPemFile(files.CertificateFile, files.KeyFile));
            });
        });
        builder.Services.AddSignalR();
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

        application.MapHub<EchoHub>(HubPath);
        MapYarp(application);
        application.MapGet("/urls", () => string.Join(' ', application.Urls));
        application.MapGet("/frames", static (INode node) => node.GetStatus().Totals.MessagesSent);
        application.MapGet("/allocated", static () => GC.GetTotalAllocatedBytes());
        application.MapGet("/heap", static () => GC.GetTotalMemory(forceFullCollection: true));
        return application;
    }

    [SuppressMessage("Security", "CA5359", Justification = "The target is on loopback, and self-signed.")]
    private static void MapYarp(WebApplication application)
    {
        ConcurrentDictionary<string, string> targets = [];
        SocketsHttpHandler handler = new() { UseProxy = false, UseCookies = false };
        handler.SslOptions.RemoteCertificateValidationCallback = static (_, _, _, _) => true;
        HttpMessageInvoker client = new(handler);
        IHttpForwarder yarp = application.Services.GetRequiredService<IHttpForwarder>();
        application.MapGet("/target", (string scheme, string address) => targets[scheme] = $"{scheme}://{address}");
        application.Map("/yarp/{scheme}/{path}", async (HttpContext http, string scheme, string path) =>
        {
            http.Request.Path = $"/direct/{path}";
            await yarp.SendAsync(http, targets[scheme], client);
        });
    }

    private static void Map(RouteGroupBuilder group)
    {
        group.MapGet("/name", static () => "job");
        group.MapGet("/page", static () => Results.Bytes(s_block));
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

    internal sealed class EchoHub : Hub
    {
        public string Echo(string text) => $"{Context.ConnectionId}: {text}";
    }
}
