using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace NodeGroups.Discovery;

/// <summary>Fixes SignalR's position among the callbacks of <c>ApplicationStopping</c>.</summary>
internal static class SignalRLifetime
{
    /// <summary>Makes SignalR register its callback now, if the application has SignalR. It does so when its first route is mapped,
    /// which a source of endpoints can postpone until the first request.</summary>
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
