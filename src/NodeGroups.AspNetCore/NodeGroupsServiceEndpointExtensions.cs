using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using NodeGroups.Discovery;

namespace NodeGroups;

/// <summary>Offers a web application to the other members under a name.</summary>
public static class NodeGroupsServiceEndpointExtensions
{
    /// <summary>Offers this instance as a service while its web server accepts requests. Members with the package
    /// <c>NodeGroups.ServiceDiscovery</c> then reach it at <c>http://name</c> or <c>https://name</c>.</summary>
    /// <param name="services">The services, which need a node, too.</param>
    /// <param name="name">The service's name: up to 63 ASCII letters, digits, hyphens and underscores. Case does not matter.
    /// A named endpoint of the service has the form <c>_grpc.catalog</c>.</param>
    /// <param name="url">The address to offer, such as a second port or the host name of a certificate. Its host may be <c>*</c> for
    /// the node's own. By default, the addresses of the web server are offered, except ports with another name.
    /// A test server has none.</param>
    /// <returns>The same services.</returns>
    /// <exception cref="ArgumentException">The name is <c>localhost</c>, an IP address or otherwise not valid, or the URL is not
    /// one of HTTP or HTTPS without a path.</exception>
    /// <remarks>On shutdown, the web server keeps running for 1.5 seconds while callers learn of the withdrawal. That
    /// wait takes at most a third of <c>ShutdownTimeout</c>, and <c>StopApplication</c> returns after it. The
    /// application's health checks run every five seconds, or as <c>HealthCheckPublisherOptions</c> specifies, and
    /// callers avoid an unhealthy instance.</remarks>
    public static IServiceCollection AddNodeGroupsServiceEndpoint(this IServiceCollection services, string name, string? url = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(name);
        if (!EndpointTag.IsName(name))
        {
            throw new ArgumentException(
                $"'{name}' is not a valid service name. Use up to 63 ASCII letters, digits, '-' and '_'. The name "
                + "cannot be 'localhost' or a number. A named endpoint has the form '_grpc.catalog'.",
                nameof(name));
        }

        if (url is not null && !OfferedEndpoint.IsValid(url))
        {
            throw new ArgumentException($"'{url}' is not an address such as https://web1.example.com:8443 or http://*:8081.", nameof(url));
        }

        services.TryAddEnumerable(ServiceDescriptor.Singleton<IHostedService, EndpointAnnouncer>());
        return services.AddSingleton(new OfferedEndpoint(name, url));
    }
}
