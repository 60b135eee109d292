using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Benchmarks.Sessions;
using Yarp.ReverseProxy.Configuration;

namespace NodeGroups.Benchmarks.Day;

/// <summary>YARP before the shop's instances. It finds them among the members, or has a static list with active health checks.</summary>
internal static class ShopProxy
{
    public const string Name = "shop-proxy";
    public const string Service = "shop";

    /// <summary>The variable with the ports of the static list.</summary>
    public const string PortsVariable = "SHOP_PORTS";

    /// <summary>The path at which the operator replaces that list.</summary>
    public const string ListPath = "/list";

    /// <summary>The header of each answer with the port of the instance to which its request was sent.</summary>
    public const string PortHeader = "X-Instance";

    public static Command Create() => SessionServer.Create(Name, "day", Build);

    private static WebApplication Build()
    {
        WebApplicationBuilder builder = ShopServer.CreateBuilder();
        IReverseProxyBuilder yarp = builder.Services.AddReverseProxy().ConfigureHttpClient(static (_, http) => http.ConnectCallback = ConnectAsync);
        ClusterConfig cluster = builder.Configuration[PortsVariable] is { } ports ? ListPorts(ports.Split(',')) : Discover(builder, yarp);
        RouteConfig[] routes = [new() { RouteId = "all", ClusterId = Service, Match = new RouteMatch { Path = "{**path}" } }];
        yarp.LoadFromMemory(routes, [cluster]);

        WebApplication proxy = builder.Build();
        proxy.MapGet(ListPath, (InMemoryConfigProvider config, string ports) => config.Update(routes, [ListPorts(ports.Split(','))]));
        proxy.MapReverseProxy(static pipeline => pipeline.UseLoadBalancing().Use(NameInstance));

        // YARP resolves its destinations before the host starts.
        proxy.Services.GetService<INode>()?.EnsureStartedAsync().GetAwaiter().GetResult();
        return proxy;
    }

    private static ClusterConfig Discover(WebApplicationBuilder builder, IReverseProxyBuilder yarp)
    {
        builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups")).AddServiceDiscovery().AddNodeGroupsServiceEndpointProvider();
        yarp.AddServiceDiscoveryDestinationResolver();
        return new ClusterConfig
        {
            ClusterId = Service,
            Destinations = new Dictionary<string, DestinationConfig> { ["any"] = new() { Address = $"http://{Service}" } },
        };
    }

    /// <summary>Two failed checks take an instance out, so these times let it drain as fast as with service discovery.</summary>
    private static ClusterConfig ListPorts(string[] ports) => new()
    {
        ClusterId = Service,
        Destinations = ports.ToDictionary(static port => port, static port => new DestinationConfig { Address = $"http://127.0.0.1:{port}" }),
        HealthCheck = new HealthCheckConfig
        {
            Active = new ActiveHealthCheckConfig
            {
                Enabled = true,
                Policy = "ConsecutiveFailures",
                Path = ShopServer.HealthPath,
                Interval = TimeSpan.FromSeconds(0.5),
                Timeout = TimeSpan.FromSeconds(1),
            },
        },
    };

    private static Task NameInstance(HttpContext http, RequestDelegate next)
    {
        http.Response.OnStarting(() =>
        {
            if (http.GetReverseProxyFeature().ProxiedDestination is { } destination)
            {
                http.Response.Headers[PortHeader] = $"{new Uri(destination.Model.Config.Address).Port}";
            }

            return Task.CompletedTask;
        });
        return next(http);
    }

    /// <summary>While no instance runs, service discovery falls back to DNS. The load must not leave this machine.</summary>
    private static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        if (!IPAddress.TryParse(context.DnsEndPoint.Host, out IPAddress? address))
        {
            throw new SocketException((int)SocketError.HostNotFound);
        }

        Socket socket = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(address, context.DnsEndPoint.Port, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
