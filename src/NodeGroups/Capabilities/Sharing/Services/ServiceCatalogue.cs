using System.Collections.Concurrent;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Holds the factories of the services that this node offers, which groups can then activate by
/// name.</summary>
/// <param name="context">The node.</param>
/// <param name="offers">The services offered at startup.</param>
/// <param name="getActive">Gets the services that groups have activated on the node.</param>
/// <param name="retry">Called with the name of a newly offered service, to set it up in the groups that have already
/// activated it.</param>
internal sealed class ServiceCatalogue(
    NodeContext context,
    IEnumerable<KeyValuePair<string, ServiceFactory>> offers,
    Func<IReadOnlyList<ServiceStatus>> getActive,
    Action<string> retry) : IServiceCatalogue
{
    private readonly ConcurrentDictionary<string, ServiceFactory> _offers = new(offers, StringComparer.Ordinal);

    public IReadOnlyList<string> Offered => [.. _offers.Keys.Order(StringComparer.Ordinal)];

    public IReadOnlyList<ServiceStatus> Active => getActive();

    /// <summary>Gets which services of the node wait for which others.</summary>
    public ServiceWaitGraph Waits { get; } = new();

    public ServiceFactory? Find(string service) => _offers.GetValueOrDefault(service);

    public IDisposable Offer(string service, ServiceFactory factory)
    {
        NameRules.ThrowIfInvalid(service);
        ArgumentNullException.ThrowIfNull(factory);
        context.ThrowIfStopped();
        if (!_offers.TryAdd(service, factory))
        {
            throw new InvalidOperationException(
                $"A service named '{service}' is already offered. Dispose the existing offer first.");
        }

        retry(service);
        return new OfferHandle(this, service, factory);
    }

    private sealed class OfferHandle(ServiceCatalogue catalogue, string service, ServiceFactory factory) : IDisposable
    {
        public void Dispose() =>
            catalogue._offers.TryRemove(new KeyValuePair<string, ServiceFactory>(service, factory));
    }
}
