using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups;

/// <summary>What one service provider would use to start the application's node: its services, the node's options, and
/// internal startup parameters. Several providers can share one node.</summary>
/// <param name="services">The service provider.</param>
/// <param name="options">The options, whose handlers may use that provider.</param>
internal sealed class NodeSetup(IServiceProvider services, NodeOptions options)
{
    public IServiceProvider Services => services;

    public NodeOptions Options => options;

    public StartPlan Plan { get; } = services.GetService<StartPlan>() ?? new StartPlan();

    /// <summary>Gets the host's lifetime; null if the provider was not built from a host's services.</summary>
    public IHostApplicationLifetime? Lifetime { get; } = services.GetService<IHostApplicationLifetime>();
}
