using System.Security.Cryptography.X509Certificates;

namespace NodeGroups.Transport;

/// <summary>The certificate chain from a node's certificate to the first trusted authority, with its validation
/// errors.</summary>
/// <remarks>The runtime ends a chain only at a self-signed root. Here, any certificate in the authority file ends it,
/// so that users can trust an intermediate authority without trusting everything under its root.</remarks>
internal sealed class TrustPath : IDisposable
{
    /// <summary>The flags that only mean that a chain reaches no trusted root.</summary>
    private const X509ChainStatusFlags Rootless =
        X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot;

    private readonly X509Chain? _built;

    private TrustPath(IEnumerable<X509ChainElement> elements, X509ChainStatusFlags problems, X509Chain? built)
    {
        Certificates = [.. elements.Select(static element => element.Certificate)];
        Problems = problems;
        _built = built;
    }

    /// <summary>Gets the certificates, the node's own first.</summary>
    public IReadOnlyList<X509Certificate2> Certificates { get; }

    public X509ChainStatusFlags Problems { get; }

    /// <summary>Builds and validates the chain from a certificate to an authority.</summary>
    /// <param name="certificate">The certificate.</param>
    /// <param name="policy">The authorities, the time, the usage, and the certificates that came with it.</param>
    /// <param name="known">The chain that TLS has built by this policy, if any.</param>
    public static TrustPath Find(X509Certificate2 certificate, X509ChainPolicy policy, X509Chain? known = null)
    {
        if (known is { ChainStatus: [], ChainElements.Count: > 0 })
        {
            return new TrustPath(known.ChainElements, X509ChainStatusFlags.NoError, built: null);
        }

        X509Chain chain = new() { ChainPolicy = PreferAuthorities(policy) };
        bool isValid = chain.Build(certificate);
        X509ChainElement[] elements = [.. chain.ChainElements];
        int trusted = Array.FindIndex(elements, element => policy.CustomTrustStore.Any(
            authority => authority.RawDataMemory.Span.SequenceEqual(element.Certificate.RawDataMemory.Span)));
        if (isValid || trusted < 0)
        {
            X509ChainStatusFlags all = Sum(chain.ChainStatus);
            bool failsWithoutReason = !isValid && all == X509ChainStatusFlags.NoError;
            return new TrustPath(elements, failsWithoutReason ? X509ChainStatusFlags.PartialChain : all, chain);
        }

        X509ChainElement[] path = elements[..(trusted + 1)];
        X509ChainStatusFlags problems = Sum(path.SelectMany(static element => element.ChainElementStatus)) & ~Rootless;

        // OpenSSL does not check the dates of the last certificate of a chain that has no root.
        DateTimeOffset now = policy.VerificationTime.ToUniversalTime();
        X509Certificate2 authority = path[^1].Certificate;
        bool isInTime = authority.NotBefore <= now && now <= authority.NotAfter;
        return new TrustPath(path, isInTime ? problems : problems | X509ChainStatusFlags.NotTimeValid, chain);
    }

    public void Dispose()
    {
        foreach (X509ChainElement element in _built?.ChainElements ?? Enumerable.Empty<X509ChainElement>())
        {
            element.Certificate.Dispose();
        }

        _built?.Dispose();
    }

    /// <summary>Replaces the peer's copies of the authorities with the trusted certificates. A reissued copy has
    /// different bytes, so a chain through it would not be recognized as trusted.</summary>
    private static X509ChainPolicy PreferAuthorities(X509ChainPolicy policy)
    {
        X509ChainPolicy preferring = policy.Clone();
        preferring.ExtraStore.Clear();
        preferring.ExtraStore.AddRange(policy.CustomTrustStore);
        preferring.ExtraStore.AddRange(policy.ExtraStore.Where(shown => !policy.CustomTrustStore.Any(authority =>
            authority.Subject == shown.Subject && authority.GetPublicKey().SequenceEqual(shown.GetPublicKey())))
            .ToArray());
        return preferring;
    }

    private static X509ChainStatusFlags Sum(IEnumerable<X509ChainStatus> statuses) =>
        statuses.Aggregate(X509ChainStatusFlags.NoError, static (all, status) => all | status.Status);
}
