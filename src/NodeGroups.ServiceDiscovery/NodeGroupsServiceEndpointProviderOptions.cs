using Microsoft.Extensions.ServiceDiscovery;

namespace NodeGroups;

/// <summary>Options for the endpoints that service discovery finds among the members.</summary>
public sealed class NodeGroupsServiceEndpointProviderOptions
{
    /// <summary>Gets or sets a callback that decides whether requests to an endpoint use the service's name as the host
    /// name. If the callback returns <c>true</c>, an HTTPS certificate is validated against the service's
    /// name.</summary>
    /// <value>False for every endpoint by default, as in Microsoft's providers.</value>
    /// <exception cref="ArgumentNullException">The value is null.</exception>
    public Func<ServiceEndpoint, bool> ShouldApplyHostNameMetadata
    {
        get;
        set => field = value ?? throw new ArgumentNullException(nameof(value));
    } = static _ => false;
}
