using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace NodeGroups.Discovery;

/// <summary>Makes SignalR register its <c>ApplicationStopping</c> callback early, so that service discovery can
/// register a callback that runs before it.</summary>
internal static class SignalRLifetime
{
    /// <summary>Maps an unused route if the application has SignalR. SignalR registers its callback with its first
    /// route, which an endpoint source can postpone until the first request.</summary>
    public static void EnsureRegistered(IServiceProvider services)
    {
        if (services.GetServices<IConfigureOptions<ConnectionOptions>>().OfType<ConnectionOptionsSetup>().Any())
        {
            new DetachedRoutes(services).MapConnections("/unused", static _ => { });
        }
    }

    /// <summary>Routes that belong to no pipeline, so that no request reaches them.</summary>
    private sealed class DetachedRoutes(IServiceProvider services) : IEndpointRouteBuilder
    {
        public IServiceProvider ServiceProvider => services;

        public ICollection<EndpointDataSource> DataSources { get; } = [];

        public IApplicationBuilder CreateApplicationBuilder() => new ApplicationBuilder(services);
    }
}
