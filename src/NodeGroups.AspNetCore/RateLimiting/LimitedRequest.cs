using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.RateLimiting;

namespace NodeGroups.RateLimiting;

/// <summary>The ambient state of an HTTP request during rate limiting. The framework tells a limiter neither its policy
/// nor its request, so our limiters use this class.</summary>
internal sealed class LimitedRequest(Endpoint? endpoint)
{
    private static readonly AsyncLocal<LimitedRequest?> s_current = new();

    private List<PermitKey>? _charged;

    /// <summary>Gets or sets the request that the middleware is deciding.</summary>
    public static LimitedRequest? Current
    {
        get => s_current.Value;
        set => s_current.Value = value;
    }

    public Endpoint? Endpoint => endpoint;

    public bool IsAtGlobalLimiter { get; set; }

    /// <summary>Gets the name of the policy that decides now. The global limiter has none.</summary>
    public string? PolicyName => IsAtGlobalLimiter ? null : endpoint?.Metadata.GetMetadata<EnableRateLimitingAttribute>()?.PolicyName;

    /// <summary>Gets the balance of the limit that has the fewest permits left.</summary>
    public PermitBalance? Balance { get; private set; }

    /// <summary>Returns false if the request was already charged to a key. Limiters in a global chain have no names, so
    /// identical limiters share a count.</summary>
    public bool TryCharge(PermitKey key)
    {
        _charged ??= [];
        if (_charged.Contains(key))
        {
            return false;
        }

        _charged.Add(key);
        return true;
    }

    public void Record(PermitBalance balance)
    {
        if (Balance is null || balance.Remaining < Balance.Remaining
            || (balance.Remaining == Balance.Remaining && balance.ResetAfter > Balance.ResetAfter))
        {
            Balance = balance;
        }
    }
}
