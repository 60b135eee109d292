using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.ServiceDiscovery;
using NodeGroups.Discovery;

namespace NodeGroups;

/// <summary>Lets service discovery find the services that members offer.</summary>
public static class NodeGroupsServiceDiscoveryExtensions
{
    /// <summary>Resolves an address such as <c>http://catalog</c> to the members that have called
    /// <c>AddNodeGroupsServiceEndpoint("catalog")</c>. Suspect, unhealthy and slow members are skipped, unless too few
    /// members would remain.</summary>
    /// <param name="services">The service collection. Also call <c>AddNodeGroups</c> on it.</param>
    /// <returns>The same service collection.</returns>
    /// <remarks>Endpoints in the configuration take precedence over members, and members over DNS, in any order of
    /// registration.</remarks>
    public static IServiceCollection AddNodeGroupsServiceEndpointProvider(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        if (services.Any(static service => service.ServiceType == typeof(EndpointDirectory)))
        {
            return services;
        }

        services.AddMetrics().AddSingleton<EndpointDirectory>()
            .AddSingleton<IHostedService, EndpointDirectory>(static provider => provider.GetRequiredService<EndpointDirectory>());

        // The first provider that finds an endpoint wins.
        ServiceDescriptor configuration =
            services.AddConfigurationServiceEndpointProvider().Last(static service => service.ServiceType == typeof(IServiceEndpointProviderFactory));
        services.Remove(configuration);
        services.Insert(0, configuration);
        services.Insert(
            1, ServiceDescriptor.Singleton<IServiceEndpointProviderFactory>(static provider => provider.GetRequiredService<EndpointDirectory>()));
        return services;
    }

    /// <summary>Resolves an address such as <c>http://catalog</c> to the members that have called
    /// <c>AddNodeGroupsServiceEndpoint("catalog")</c>. This overload also configures the options.</summary>
    /// <param name="services">The service collection. Also call <c>AddNodeGroups</c> on it.</param>
    /// <param name="configure">A callback that configures the options.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddNodeGroupsServiceEndpointProvider(
        this IServiceCollection services, Action<NodeGroupsServiceEndpointProviderOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        return services.AddNodeGroupsServiceEndpointProvider().Configure(configure);
    }
}
