namespace NodeGroups.Discovery;

/// <summary>The offers that callers use at one moment.</summary>
/// <param name="Endpoints">Their endpoints.</param>
/// <param name="Outdated">Is cancelled when they have changed.</param>
internal sealed record EndpointListing(MemberEndpoint[] Endpoints, CancellationTokenSource Outdated);

/// <summary>An address at which a member offers a service.</summary>
/// <param name="Tag">The <see cref="EndpointTag"/> of the service.</param>
/// <param name="Url">The address.</param>
/// <param name="Member">The member, which may have further addresses.</param>
/// <param name="Troubles">What is known against the member.</param>
internal sealed record MemberEndpoint(string Tag, Uri Url, NodeId Member, MemberTroubles Troubles);

/// <summary>The reasons to leave a member out.</summary>
[Flags]
internal enum MemberTroubles
{
    None = 0,
    Slow = 1,
    Unhealthy = 2,
    Suspected = 4,
}
