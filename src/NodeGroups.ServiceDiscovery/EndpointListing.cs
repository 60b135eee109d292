namespace NodeGroups.Discovery;

/// <summary>All that the members offer at one moment.</summary>
/// <param name="Endpoints">Their endpoints.</param>
/// <param name="Outdated">Is cancelled when they have changed.</param>
internal sealed record EndpointListing(MemberEndpoint[] Endpoints, CancellationTokenSource Outdated);

/// <summary>An address at which a member offers a service.</summary>
/// <param name="Tag">The <see cref="EndpointTag"/> of the service.</param>
/// <param name="Url">The address.</param>
/// <param name="Trouble">What is known against the member.</param>
internal sealed record MemberEndpoint(string Tag, Uri Url, MemberTrouble Trouble);

/// <summary>Callers get the members with the least.</summary>
internal enum MemberTrouble
{
    None,
    Slow,
    Suspected,
}
