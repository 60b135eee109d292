using System.Threading.RateLimiting;

namespace NodeGroups.RateLimiting;

/// <summary>What a request has left of a rate limit, on all instances together.</summary>
/// <param name="Limit">The permits of a window.</param>
/// <param name="Remaining">The permits that remain in the present window.</param>
/// <param name="ResetAfter">The time from the decision until that window ends.</param>
public sealed record PermitBalance(int Limit, int Remaining, TimeSpan ResetAfter)
{
    /// <summary>Gets the name under which <c>RateLimitLease.TryGetMetadata</c> returns the balance.</summary>
    public static MetadataName<PermitBalance> MetadataName { get; } = new("NODEGROUPS_PERMIT_BALANCE");
}
