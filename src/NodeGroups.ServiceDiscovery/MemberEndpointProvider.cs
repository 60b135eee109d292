using System.Net;
using Microsoft.Extensions.Primitives;
using Microsoft.Extensions.ServiceDiscovery;

namespace NodeGroups.Discovery;

/// <summary>Supplies .NET's service discovery with the endpoints that members offer for one service.</summary>
/// <param name="directory">What the members offer.</param>
/// <param name="query">The names of the service and its endpoint.</param>
/// <param name="schemes">The schemes that the caller accepts, the preferred one first.</param>
/// <param name="options">Decides whether an endpoint gets the service's name as its host name.</param>
internal sealed class MemberEndpointProvider(
    EndpointDirectory directory, ServiceEndpointQuery query, IReadOnlyList<string> schemes, NodeGroupsServiceEndpointProviderOptions options)
    : IServiceEndpointProvider, IHostNameFeature
{
    private readonly string _tag = EndpointTag.Of(NameOf(query));

    public string HostName => query.ServiceName;

    /// <summary>Returns the name under which members offer what a query looks for.</summary>
    public static string NameOf(ServiceEndpointQuery query) =>
        query.EndpointName is { } endpoint ? $"_{endpoint}.{query.ServiceName}" : query.ServiceName;

    public async ValueTask PopulateAsync(IServiceEndpointBuilder endpoints, CancellationToken cancellationToken)
    {
        if (endpoints.Endpoints.Count > 0)
        {
            return;
        }

        EndpointListing listing = await directory.GetListingAsync(cancellationToken).ConfigureAwait(false);
        endpoints.AddChangeToken(new CancellationChangeToken(listing.Outdated.Token));
        MemberEndpoint[] offers = Array.FindAll(listing.Endpoints, offer => offer.Tag == _tag);
        string? scheme = schemes.FirstOrDefault(accepted => Array.Exists(offers, offer => Has(offer, accepted)));
        foreach (MemberEndpoint offer in offers.Where(offer => Has(offer, scheme)))
        {
            ServiceEndpoint endpoint = ServiceEndpoint.Create(new UriEndPoint(offer.Url));
            endpoint.Features.Set<IServiceEndpointProvider>(this);
            if (options.ShouldApplyHostNameMetadata(endpoint))
            {
                endpoint.Features.Set<IHostNameFeature>(this);
            }

            endpoints.Endpoints.Add(endpoint);
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    public override string ToString() => "NodeGroups";

    private static bool Has(MemberEndpoint offer, string? scheme) => offer.Url.Scheme.Equals(scheme, StringComparison.OrdinalIgnoreCase);
}
