using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups;

/// <summary>The services, options and start plan with which one service provider would start the node.</summary>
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
