using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>A web application with a node in memory, at a free port of this machine.</summary>
public sealed class WebNode : IAsyncDisposable
{
    private readonly WebApplication _application;

    private WebNode(WebApplication application)
    {
        _application = application;
        string address = application.Services.GetRequiredService<IServer>()
            .Features.Get<IServerAddressesFeature>()!.Addresses.First();
        Client = new HttpClient { BaseAddress = new Uri(address) };
    }

    public HttpClient Client { get; }

    public IServiceProvider Services => _application.Services;

    public INode Node => _application.Services.GetRequiredService<INode>();

    /// <summary>Starts an application.</summary>
    /// <param name="network">The network of its node.</param>
    /// <param name="map">Maps its endpoints; null for the page at <c>/cluster</c>.</param>
    /// <param name="configure">Adds services.</param>
    /// <param name="name">The node's name.</param>
    /// <param name="seed">A node to join.</param>
    /// <param name="environment">The application's environment.</param>
    public static async Task<WebNode> StartAsync(
        InMemoryNetwork network,
        Action<WebApplication>? map = null,
        Action<IServiceCollection>? configure = null,
        string name = "web",
        INode? seed = null,
        string environment = "Development")
    {
        WebApplicationBuilder builder =
            WebApplication.CreateSlimBuilder(new WebApplicationOptions { EnvironmentName = environment });
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddNodeGroups(options => Configure(options, network, name, seed));
        configure?.Invoke(builder.Services);
        WebApplication application = builder.Build();
        (map ?? (static mapped => mapped.MapNodeGroups()))(application);
        await application.StartAsync();
        return new WebNode(application);
    }

    /// <summary>Sets the options of a node in memory, which notices failures within a second.</summary>
    public static void Configure(NodeOptions options, InMemoryNetwork network, string name, INode? seed)
    {
        options.Name = name;
        options.Listen = new NodeAddress("memory", 0);
        options.TransportFactory = network;
        options.Membership = TolerantOptions.Local().Membership;
        if (seed is not null)
        {
            options.Seeds.Add(seed.Address);
        }
    }

    public Task StopAsync() => _application.StopAsync();

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        await _application.DisposeAsync();
    }
}
