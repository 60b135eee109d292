using NodeGroups.Runtime;

namespace NodeGroups.Discovery;

/// <summary>Decides which instances of a service receive requests through service discovery.</summary>
internal sealed class EndpointChoice(TimeProvider clock)
{
    private readonly SpareCapacity<(string Tag, string Scheme)> _capacity = new();
    private readonly long _start = clock.GetTimestamp();

    /// <summary>
    /// Excludes suspect, unhealthy and slow instances, provided that the other instances with the same service and
    /// scheme can take their requests.
    /// </summary>
    public MemberEndpoint[] Choose(MemberEndpoint[] offers) =>
        [.. offers.GroupBy(static offer => (offer.Tag, offer.Url.Scheme)).SelectMany(service => Choose(service.Key, [.. service]))];

    private static MemberEndpoint[] Without(MemberEndpoint[] offers, ExclusionReasons reason) =>
        Array.FindAll(offers, offer => !offer.Exclusions.HasFlag(reason));

    private static int CountInstances(MemberEndpoint[] offers) => offers.DistinctBy(static offer => offer.Member).Count();

    private MemberEndpoint[] Choose((string Tag, string Scheme) service, MemberEndpoint[] offers)
    {
        // If all are suspected, the fault may be this node's own.
        MemberEndpoint[] answering = Without(offers, ExclusionReasons.Suspected);
        MemberEndpoint[] chosen = answering.Length > 0 ? answering : offers;
        int instances = CountInstances(chosen);

        // If most are unhealthy, the cause is probably one that all share, such as their database.
        MemberEndpoint[] healthy = Without(chosen, ExclusionReasons.Unhealthy);
        if (2 * CountInstances(healthy) >= instances)
        {
            chosen = healthy;
        }

        MemberEndpoint[] responsive = Without(chosen, ExclusionReasons.Slow);
        int remaining = CountInstances(responsive);
        int slow = CountInstances(chosen) - remaining;
        return _capacity.TryAvoidSlow(service, remaining, slow, instances, clock.GetElapsedTime(_start)) ? responsive : chosen;
    }
}
