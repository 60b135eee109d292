using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups;

/// <summary>What one container would start its node with.</summary>
/// <param name="services">The container.</param>
/// <param name="options">The options, whose handlers may use that container.</param>
internal sealed class NodeSetup(IServiceProvider services, NodeOptions options)
{
    public IServiceProvider Services => services;

    public NodeOptions Options => options;

    public StartPlan Plan { get; } = services.GetService<StartPlan>() ?? new StartPlan();

    /// <summary>Gets the lifetime of the host from whose services the container was built; null if there is none.</summary>
    public IHostApplicationLifetime? Lifetime { get; } = services.GetService<IHostApplicationLifetime>();
}
