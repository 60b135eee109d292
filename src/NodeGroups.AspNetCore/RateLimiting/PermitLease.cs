using System.Globalization;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace NodeGroups.RateLimiting;

/// <summary>The result of a cluster-wide rate limit for one request, with the remaining permits as metadata.
/// Immutable.</summary>
internal sealed class PermitLease(bool isAcquired, PermitBalance? balance) : RateLimitLease
{
    private static readonly string[] s_names = [MetadataName.RetryAfter.Name, PermitBalance.MetadataName.Name];

    public static PermitLease Granted { get; } = new(isAcquired: true, balance: null);

    public static PermitLease Undecided { get; } = new(isAcquired: false, balance: null);

    public override bool IsAcquired => isAcquired;

    public override IEnumerable<string> MetadataNames => s_names.Where(name => TryGetMetadata(name, out _));

    private TimeSpan? RetryAfter => isAcquired ? null : balance?.ResetAfter;

    public override bool TryGetMetadata(string metadataName, out object? metadata)
    {
        metadata = null;
        if (metadataName == MetadataName.RetryAfter.Name)
        {
            metadata = RetryAfter;
        }
        else if (metadataName == PermitBalance.MetadataName.Name)
        {
            metadata = balance;
        }

        return metadata is not null;
    }

    /// <summary>Adds <c>Retry-After</c> when the response starts, unless the application has set it. It rounds up, so
    /// that a client that obeys it is not rejected again.</summary>
    public void AddRetryAfter(HttpResponse response)
    {
        if (RetryAfter is { } time)
        {
            response.OnStarting(() =>
            {
                response.Headers.TryAdd(HeaderNames.RetryAfter, Math.Ceiling(time.TotalSeconds).ToString(CultureInfo.InvariantCulture));
                return Task.CompletedTask;
            });
        }
    }
}
