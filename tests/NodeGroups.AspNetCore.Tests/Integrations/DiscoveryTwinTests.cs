using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NodeGroups.Testing;
using Yarp.ReverseProxy.Configuration;
using Yarp.ReverseProxy.ServiceDiscovery;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The same requests to three real web servers, with their endpoints from the configuration and from the members.</summary>
internal sealed class DiscoveryTwinTests
{
    private const string NotFound = "no endpoints";

    private static readonly string[] s_offered =
        ["http://catalog", "http://CATALOG:1234", "https://catalog", "https+http://catalog", "http://_grpc.catalog", "https+http://_grpc.catalog"];

    private static readonly string[] s_unknown = ["http://stock", "http://_admin.catalog", "https://_grpc.catalog"];

    [Test]
    [Category("Slow")]
    public async Task Members_should_give_the_answers_of_configured_endpoints([Values] bool appliesHostName)
    {
        using X509Certificate2 certificate = DiscoverySteps.CreateCertificate();
        InMemoryNetwork network = new();
        await using WebApplication a = await StartCatalogAsync("a", network, seed: null, certificate);
        INode seed = a.Services.GetRequiredService<INode>();
        await using WebApplication b = await StartCatalogAsync("b", network, seed, certificate);
        await using WebApplication c = await StartCatalogAsync("c", network, seed, certificate);
        await Task.WhenAll(new[] { a, b, c }.Select(static async instance => await instance.Services.GetRequiredService<INode>().All
            .WaitForViewAsync(static view => view.Members.Count(static member => member.Tags.Count == 2) == 3)));
        await using WebNode ours = await WebNode.StartAsync(network, seed: seed, configure: services => AddClients(services, certificate)
            .AddNodeGroupsServiceEndpointProvider(options => options.ShouldApplyHostNameMetadata = _ => appliesHostName));
        await using ServiceProvider configured = AddClients(new ServiceCollection(), certificate).AddSingleton<IConfiguration>(ListEndpoints([a, b, c]))
            .AddConfigurationServiceEndpointProvider(options => options.ShouldApplyHostNameMetadata = _ => appliesHostName).BuildServiceProvider();

        foreach (string address in s_offered.Concat(s_unknown))
        {
            Assert.That(await RequestAsync(ours.Services, address), Is.EquivalentTo(await RequestAsync(configured, address)), address);
        }

        foreach (string address in s_offered)
        {
            Assert.That(await ListDestinationsAsync(ours.Services, address), Is.EquivalentTo(await ListDestinationsAsync(configured, address)), address);
        }

        Assert.That(await RequestAsync(ours.Services, "http://catalog"), Is.Unique.And.All.StartsWith("OK"));
        Assert.That(await RequestAsync(ours.Services, "http://_grpc.catalog"), Is.All.Contains("HTTP/2"));
        Assert.That(await RequestAsync(ours.Services, "https://catalog"), Is.All.StartsWith(appliesHostName ? "OK" : "SecureConnectionError"));

        // The manual lists this difference.
        Assert.That(await RequestAsync(configured, "http://_http.catalog"), Is.All.StartsWith("OK"));
        Assert.That(await RequestAsync(ours.Services, "http://_http.catalog"), Is.All.EqualTo(NotFound));
    }

    private static IServiceCollection AddClients(IServiceCollection services, X509Certificate2 certificate)
    {
        services.AddReverseProxy().AddServiceDiscoveryDestinationResolver();
        return services.ConfigureHttpClientDefaults(http => http.AddServiceDiscovery().UseSocketsHttpHandler((handler, _) =>
        {
            handler.UseProxy = false;
            handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, errors) =>
                shown?.GetCertHashString() == certificate.Thumbprint && !errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch);
        }));
    }

    private static IConfigurationRoot ListEndpoints(WebApplication[] instances) => new ConfigurationBuilder()
        .AddInMemoryCollection(instances.SelectMany(static (instance, index) => instance.Urls.Zip(
            ["http", "https", "grpc"], (url, name) => KeyValuePair.Create($"Services:catalog:{name}:{index}", (string?)url))))
        .Build();

    /// <summary>Sends as many requests as there are instances.</summary>
    private static async Task<List<string>> RequestAsync(IServiceProvider caller, string address)
    {
        using HttpClient client = caller.GetRequiredService<IHttpClientFactory>().CreateClient();
        client.DefaultRequestVersion = address.Contains("_grpc", StringComparison.Ordinal) ? HttpVersion.Version20 : HttpVersion.Version11;
        client.DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        List<string> answers = [];
        while (answers.Count < 3)
        {
            try
            {
                using HttpResponseMessage response = await client.GetAsync(new Uri($"{address}/items?name=tea"));
                answers.Add($"{response.StatusCode} {await response.Content.ReadAsStringAsync()}");
            }
            catch (HttpRequestException exception)
            {
                answers.Add($"{exception.HttpRequestError}");
            }
            catch (InvalidOperationException)
            {
                answers.Add(NotFound);
            }
        }

        return answers;
    }

    private static async Task<string[]> ListDestinationsAsync(IServiceProvider proxy, string address)
    {
        ResolvedDestinationCollection resolved = await proxy.GetRequiredService<IDestinationResolver>()
            .ResolveDestinationsAsync(new Dictionary<string, DestinationConfig> { ["any"] = new() { Address = address } }, default);
        return [.. resolved.Destinations.Values.Select(static destination => $"{destination.Address} {destination.Host}")];
    }

    private static async Task<WebApplication> StartCatalogAsync(string name, InMemoryNetwork network, INode? seed, X509Certificate2 certificate)
    {
        // The offer needs the port before the start. The web server takes over the socket.
        Socket socket = SocketTransportOptions.CreateDefaultBoundListenSocket(new IPEndPoint(IPAddress.Loopback, 0));
        IPEndPoint grpc = (IPEndPoint)socket.LocalEndPoint!;
        WebApplicationBuilder builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseSockets(sockets => sockets.CreateBoundListenSocket =
            endpoint => grpc.Equals(endpoint) ? socket : SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint));
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(IPAddress.Loopback, 0);
            kestrel.Listen(IPAddress.Loopback, 0, port => port.UseHttps(certificate));
            kestrel.Listen(grpc, static port => port.Protocols = HttpProtocols.Http2);
        });
        builder.Services.AddNodeGroups(options =>
        {
            WebNode.Configure(options, network, name, seed);
            options.Listen = NodeAddress.Loopback();
        });
        builder.Services.AddNodeGroupsServiceEndpoint("catalog").AddNodeGroupsServiceEndpoint("_grpc.catalog", $"http://*:{grpc.Port}");
        WebApplication catalog = builder.Build();
        catalog.MapGet("/items", (HttpRequest request) => $"{name} {request.Protocol} {request.Scheme} {request.Host} {request.QueryString}");
        await catalog.StartAsync();
        return catalog;
    }
}
