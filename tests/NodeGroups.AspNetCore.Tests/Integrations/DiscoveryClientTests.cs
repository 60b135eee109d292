using System.Security.Cryptography.X509Certificates;
using System.Text;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NodeGroups.Testing;
using Yarp.ReverseProxy.Configuration;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The clients of .NET find a real web server by its name.</summary>
internal sealed class DiscoveryClientTests
{
    private static readonly Marshaller<string> s_text = Marshallers.Create(Encoding.UTF8.GetBytes, Encoding.UTF8.GetString);
    private static readonly Method<string, string> s_find = new(MethodType.Unary, "Catalog", "Find", s_text, s_text);

    [Test]
    public async Task HttpClient_gRPC_and_YARP_should_reach_a_service([Values("http", "https")] string scheme)
    {
        using X509Certificate2 certificate = DiscoverySteps.CreateCertificate();
        InMemoryNetwork network = new();
        await using WebApplication catalog = await StartCatalogAsync(network, certificate);
        INode seed = catalog.Services.GetRequiredService<INode>();
        await seed.All.WaitForViewAsync(static view => view.Members[0].Tags.Count > 0);
        await using WebNode proxy = await WebNode.StartAsync(network, static web => web.MapReverseProxy(), AddClients, seed: seed);
        using HttpClient client = proxy.Services.GetRequiredService<IHttpClientFactory>().CreateClient();
        await using TestCluster waits = TestCluster.Start();

        Assert.That(await client.GetStringAsync(new Uri($"{scheme}://catalog/")), Is.EqualTo(scheme));

        // YARP takes new destinations in the background.
        Yarp.ReverseProxy.IProxyStateLookup routes = proxy.Services.GetRequiredService<Yarp.ReverseProxy.IProxyStateLookup>();
        await waits.UntilAsync(() => routes.GetClusters().Single().DestinationsState.AvailableDestinations
            is [{ Model.Config.Address: var address }] && address.Contains("127.0.0.1", StringComparison.Ordinal));
        Assert.That(await proxy.Client.GetStringAsync(new Uri("/", UriKind.Relative)), Is.EqualTo(scheme));

        // Without TLS, gRPC would need a port for HTTP/2 alone.
        using GrpcChannel channel = GrpcChannel.ForAddress("https://catalog", new GrpcChannelOptions { HttpClient = client });
        Assert.That(await channel.CreateCallInvoker().AsyncUnaryCall(s_find, host: null, default, "tea"), Is.EqualTo("Found tea."));

        void AddClients(IServiceCollection services)
        {
            services.AddServiceDiscovery().AddNodeGroupsServiceEndpointProvider().ConfigureHttpClientDefaults(
                http => http.AddServiceDiscovery().UseSocketsHttpHandler((handler, _) => Trust(handler)));
            Dictionary<string, DestinationConfig> destinations = new() { ["any"] = new DestinationConfig { Address = $"{scheme}://catalog" } };
            services.AddReverseProxy().AddServiceDiscoveryDestinationResolver().ConfigureHttpClient((_, handler) => Trust(handler)).LoadFromMemory(
                [new RouteConfig { RouteId = "all", ClusterId = "catalog", Match = new RouteMatch { Path = "{**path}" } }],
                [new ClusterConfig { ClusterId = "catalog", Destinations = destinations }]);
        }

        void Trust(SocketsHttpHandler handler)
        {
            handler.UseProxy = false;
            handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) => shown?.GetCertHashString() == certificate.Thumbprint;
        }
    }

    private static async Task<WebApplication> StartCatalogAsync(InMemoryNetwork network, X509Certificate2 certificate)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0", "https://127.0.0.1:0")
            .ConfigureKestrel(kestrel => kestrel.ConfigureHttpsDefaults(https => https.ServerCertificate = certificate));
        builder.Services.AddNodeGroups(options =>
        {
            WebNode.Configure(options, network, "catalog", seed: null);
            options.Listen = NodeAddress.Loopback();
        });
        builder.Services.AddNodeGroupsServiceEndpoint("catalog").AddGrpc();
        WebApplication catalog = builder.Build();
        catalog.MapGet("/", static (Microsoft.AspNetCore.Http.HttpRequest request) => request.Scheme);
        catalog.MapGrpcService(ServerServiceDefinition.CreateBuilder()
            .AddMethod(s_find, static (string item, ServerCallContext _) => Task.FromResult($"Found {item}.")).Build());
        await catalog.StartAsync();
        return catalog;
    }
}
