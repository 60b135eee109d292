namespace NodeGroups.Discovery;

/// <summary>A snapshot of the endpoints that service discovery gives to callers.</summary>
/// <param name="Endpoints">The endpoints of all services.</param>
/// <param name="Outdated">Is cancelled when a newer snapshot exists.</param>
internal sealed record EndpointListing(MemberEndpoint[] Endpoints, CancellationTokenSource Outdated);

/// <summary>An address at which a member offers a service.</summary>
/// <param name="Tag">The name of the node tag that offers the service (<see cref="EndpointTag"/>).</param>
/// <param name="Url">The address.</param>
/// <param name="Member">The member, which may have further addresses.</param>
/// <param name="Exclusions">The reasons to avoid the member.</param>
internal sealed record MemberEndpoint(string Tag, Uri Url, NodeId Member, ExclusionReasons Exclusions);

/// <summary>The reasons why service discovery may exclude a member's endpoints.</summary>
[Flags]
internal enum ExclusionReasons
{
    None = 0,
    Slow = 1,
    Unhealthy = 2,
    Suspected = 4,
}
