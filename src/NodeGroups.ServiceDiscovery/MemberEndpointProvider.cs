using System.Net;
using Microsoft.Extensions.Primitives;
using Microsoft.Extensions.ServiceDiscovery;

namespace NodeGroups.Discovery;

/// <summary>Chooses the endpoints of one service.</summary>
/// <param name="directory">What the members offer.</param>
/// <param name="service">The service's name.</param>
/// <param name="schemes">The schemes that the caller accepts, the preferred one first.</param>
internal sealed class MemberEndpointProvider(EndpointDirectory directory, string service, IReadOnlyList<string> schemes) : IServiceEndpointProvider
{
    private readonly string _tag = EndpointTag.Of(service);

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
        offers = Array.FindAll(offers, offer => Has(offer, scheme));

        // If all are slow or suspected, the fault may be this node's own.
        MemberTrouble least = offers.Select(static offer => offer.Trouble).DefaultIfEmpty().Min();
        foreach (MemberEndpoint offer in offers.Where(offer => offer.Trouble == least))
        {
            endpoints.Endpoints.Add(ServiceEndpoint.Create(new UriEndPoint(offer.Url)));
        }
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    public override string ToString() => "NodeGroups";

    private static bool Has(MemberEndpoint offer, string? scheme) => offer.Url.Scheme.Equals(scheme, StringComparison.OrdinalIgnoreCase);
}
