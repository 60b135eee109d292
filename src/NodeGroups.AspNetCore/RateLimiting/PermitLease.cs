using System.Globalization;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;

namespace NodeGroups.RateLimiting;

/// <summary>The decision about a request. Immutable.</summary>
internal sealed class PermitLease(bool isAcquired, TimeSpan? retryAfter) : RateLimitLease
{
    public static PermitLease Granted { get; } = new(isAcquired: true, retryAfter: null);

    public static PermitLease Undecided { get; } = new(isAcquired: false, retryAfter: null);

    public override bool IsAcquired => isAcquired;

    public override IEnumerable<string> MetadataNames => retryAfter is null ? [] : [MetadataName.RetryAfter.Name];

    public override bool TryGetMetadata(string metadataName, out object? metadata)
    {
        metadata = metadataName == MetadataName.RetryAfter.Name ? retryAfter : null;
        return metadata is not null;
    }

    /// <summary>Rounds up, so that a client which obeys the header is not refused again.</summary>
    public void AddRetryAfter(HttpResponse response)
    {
        if (retryAfter is { } time)
        {
            response.Headers.RetryAfter = Math.Ceiling(time.TotalSeconds).ToString(CultureInfo.InvariantCulture);
        }
    }
}
