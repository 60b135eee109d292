using System.Globalization;
using System.Runtime.CompilerServices;
using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;

namespace NodeGroups.RateLimiting;

/// <summary>Creates cluster-wide rate limiters from ASP.NET Core's options and partition keys.</summary>
internal static class PolicyLimiters
{
    /// <summary>Returns the scope of the limiter that is being chosen. Only limiters of one scope share counts.</summary>
    public static LimiterScope FindScope() => new(LimitedRequest.Current?.PolicyName, LimitedRequest.Current?.IsAtGlobalLimiter ?? false);

    public static FixedWindowLimiter Create(RateLimitStarter starter, LimiterScope scope, object? key, FixedWindowRateLimiterOptions options)
    {
        Validate(options);

        // A named policy keeps its count when its limit changes. Limiters without a name have only their options to tell them apart.
        int? limit = scope.PolicyName is null ? options.PermitLimit : null;
        string text = Encode((starter.ApplicationName, scope.PolicyName, scope.IsGlobal, limit, key));
        return new FixedWindowLimiter(starter, PermitKey.Of(text, options.Window), options.PermitLimit) { ReplacesFrameworkLimiter = true };
    }

    /// <summary>Validates the options. <c>AutoReplenishment</c> is ignored, as in the framework's partitions, and so is
    /// the queue order, because there is no queue.</summary>
    public static void Validate(FixedWindowRateLimiterOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(options.PermitLimit);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(options.Window, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.Window, PermitKey.LongestWindow);
        if (options.QueueLimit != 0)
        {
            throw new ArgumentException(
                $"A NodeGroups rate limit does not support queuing, but QueueLimit is {options.QueueLimit}. Set "
                + "QueueLimit to 0, or use one of ASP.NET Core's own limiters, which count per instance.",
                nameof(options));
        }
    }

    /// <summary>Encodes a key so that equal keys match on all instances. The result's hash is part of the wire format,
    /// so the encoding must not change.</summary>
    public static string Encode(object? key)
    {
        string? text = key switch
        {
            null or string => (string?)key,
            ITuple tuple => string.Concat(Enumerable.Range(0, tuple.Length).Select(index => Encode(tuple[index]))),
            PathString or HostString => key.ToString()!.ToUpperInvariant(),
            _ => Format(key),
        };
        return text is null ? "-" : string.Create(CultureInfo.InvariantCulture, $"{text.Length}:{text}");
    }

    private static string? Format(object key)
    {
        string? text = Convert.ToString(key, CultureInfo.InvariantCulture);
        if (text == key.GetType().ToString())
        {
            throw new ArgumentException(
                $"The type {text} cannot be the key of a rate limit, because it does not override ToString. Use a "
                + "string, a number or a tuple.",
                nameof(key));
        }

        return text;
    }
}

/// <summary>Where an application uses a rate limiter: in a named policy, in its global limiter, or elsewhere.</summary>
internal readonly record struct LimiterScope(string? PolicyName, bool IsGlobal);
