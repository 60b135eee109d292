using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using NodeGroups.Discovery;

namespace NodeGroups;

/// <summary>Offers a web application to the other members under a name.</summary>
public static class NodeGroupsServiceEndpointExtensions
{
    /// <summary>Offers this instance as a named service while its web server accepts requests. Members that use the
    /// package <c>NodeGroups.ServiceDiscovery</c> can then reach the service at <c>http://name</c> or
    /// <c>https://name</c>.</summary>
    /// <param name="services">The service collection. Also call <c>AddNodeGroups</c> on it.</param>
    /// <param name="name">The service's name: up to 63 ASCII letters, digits, hyphens and underscores. Case does not matter.
    /// A named endpoint of the service has the form <c>_grpc.catalog</c>.</param>
    /// <param name="url">The address to offer, for example a second port or the host name of a certificate. The host
    /// <c>*</c> stands for the node's host. By default, the web server's addresses are offered, except for ports that
    /// are offered under another name. A test server has no addresses.</param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="ArgumentException">The name is <c>localhost</c>, an IP address or otherwise not valid, or the
    /// URL is not an HTTP or HTTPS URL without a path.</exception>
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
            throw new ArgumentException(
                $"Expected a URL such as https://web1.example.com:8443 or http://*:8081, but got '{url}'.",
                nameof(url));
        }

        services.TryAddEnumerable(ServiceDescriptor.Singleton<IHostedService, EndpointAnnouncer>());
        return services.AddSingleton(new OfferedEndpoint(name, url));
    }
}
