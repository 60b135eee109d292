using System.Threading.RateLimiting;

namespace NodeGroups.RateLimiting;

/// <summary>The permits that remain in a rate limit after a request, counted across all instances.</summary>
/// <param name="Limit">The number of permits per window.</param>
/// <param name="Remaining">The number of permits that remain in the current window.</param>
/// <param name="ResetAfter">The time from when the request was admitted or rejected until the window ends.</param>
public sealed record PermitBalance(int Limit, int Remaining, TimeSpan ResetAfter)
{
    /// <summary>Gets the name under which <c>RateLimitLease.TryGetMetadata</c> returns the balance.</summary>
    public static MetadataName<PermitBalance> MetadataName { get; } = new("NODEGROUPS_PERMIT_BALANCE");
}
