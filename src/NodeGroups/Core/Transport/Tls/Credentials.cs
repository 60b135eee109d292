using System.Globalization;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace NodeGroups.Transport;

/// <summary>A node's TLS certificate, and the authorities and names by which it validates its peers' certificates.
/// Immutable; replaced when keys or certificates change.</summary>
internal sealed class Credentials : IDisposable
{
    /// <summary>Gets this node's certificate with its private key.</summary>
    public required SslStreamCertificateContext Own { get; init; }

    /// <summary>Gets the name by which handlers know this node; null if its certificate has none.</summary>
    public string? OwnCallerName => CallerNameOf(Own.TargetCertificate);

    /// <summary>Gets the trusted certificate authorities.</summary>
    public required X509Certificate2Collection Authorities { get; init; }

    /// <summary>Gets the ids of the accepted cluster keys, the node's own first; empty for user-supplied
    /// certificates.</summary>
    public IReadOnlyList<string> KeyIds { get; init; } = [];

    /// <summary>Gets a label for each accepted key or authority, for the log and the node's status.</summary>
    public IEnumerable<string> AcceptedKeys => KeyIds.Count > 0
        ? KeyIds
        : Authorities.Select(static authority => PrintableText.From(authority.Subject));

    /// <summary>Gets the configured names, of which a peer's certificate must have at least one.</summary>
    public IReadOnlyList<string> PeerNames { get; init; } = [];

    /// <summary>Gets the names in the user-supplied certificate. Without <see cref="PeerNames"/>, a peer must share one
    /// of them.</summary>
    public IReadOnlyList<string> OwnNames { get; init; } = [];

    /// <summary>Gets the certificates in the user's files, the node's own first.</summary>
    public IReadOnlyList<LocatedCertificate> Files { get; init; } = [];

    /// <summary>Gets a fingerprint of the node's own key, or of its names and authorities. A connection that was made
    /// with another fingerprint is outdated.</summary>
    public required string Fingerprint { get; init; }

    /// <summary>Gets when the node issued its own certificate. A time in the future means that the clock was
    /// wrong.</summary>
    public DateTimeOffset IssuedAt { get; init; } = DateTimeOffset.MinValue;

    /// <summary>Gets when the node needs a new certificate.</summary>
    public DateTimeOffset RenewAfter { get; init; } = DateTimeOffset.MaxValue;

    /// <summary>Releases the private key, which is a file on Windows. Open connections do not need it.</summary>
    public void Dispose() => Own.TargetCertificate.Dispose();

    /// <summary>Returns whether a connection is up to date: this node's credentials are unchanged, the peer's key is
    /// still accepted, and its certificate has not expired.</summary>
    public bool IsCurrent(PeerProof proof, DateTimeOffset now) => proof.KeyId == PeerProof.Plain
        || (proof.ExpiresAt > now
            && proof.CredentialFingerprint == Fingerprint
            && (KeyIds.Count == 0 || KeyIds.Contains(proof.KeyId)));

    /// <summary>Returns the rules for checking a peer's certificate at a time: only these authorities, no
    /// downloads.</summary>
    public X509ChainPolicy CreatePolicy(DateTimeOffset now)
    {
        X509ChainPolicy policy = new()
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
            VerificationTime = now.UtcDateTime,
            VerificationTimeIgnored = false,
        };
        policy.CustomTrustStore.AddRange(Authorities);
        return policy;
    }

    /// <summary>Validates the certificate that a peer presented.</summary>
    /// <param name="certificate">The certificate; null if the peer presented none.</param>
    /// <param name="chain">The chain that TLS has built, with its errors.</param>
    /// <param name="now">The time at which the chain was checked.</param>
    public PeerProof Validate(X509Certificate2? certificate, X509Chain? chain, DateTimeOffset now)
    {
        if (certificate is null)
        {
            (string here, string there) = KeyIds.Count > 0
                ? ("If it is a node, set NODEGROUPS_KEY there.",
                    "Nodes derive their certificate from the cluster key, so set NODEGROUPS_KEY.")
                : ("Give it a certificate from an authority that this node trusts.",
                    "Use a certificate from an authority that the cluster trusts.");
            return Refuse(
                $"the peer presented no certificate. {here}",
                $"the cluster requires a certificate, but you presented none. {there}");
        }

        string? keyId = KeyAuthority.KeyIdOf(certificate);
        if (KeyIds.Count > 0 && keyId is not null && !KeyIds.Contains(keyId))
        {
            string ours = string.Join(", ", KeyIds);
            const string remedy =
                "Give both nodes the same cluster key and ClusterId, because the key ID depends on both.";
            return Refuse(
                $"the peer has the key ID {keyId}, but this node accepts {ours}. {remedy}",
                $"your key ID is {keyId}, but the peer accepts {ours}. {remedy}");
        }

        if ((KeyIds.Count > 0) != (keyId is not null))
        {
            const string remedy = "Use either a cluster key on all nodes, or certificates on all nodes.";
            (string shown, string used) = keyId is null
                ? ($"certificate was issued by {Quote(certificate.Issuer)}", "a cluster key")
                : ($"key ID is {keyId}", "certificates");
            return Refuse(
                $"the peer's {shown}, but this node uses {used}. {remedy}",
                $"your {shown}, but the peer uses {used}. {remedy}");
        }

        using TrustPath path = TrustPath.Find(certificate, chain?.ChainPolicy ?? CreatePolicy(now), chain);
        X509ChainStatusFlags problems = path.Problems;
        if (problems.HasFlag(X509ChainStatusFlags.NotTimeValid))
        {
            string remedy = $"Check the clocks of both nodes{(keyId is null ? ", or renew the certificate." : ".")}";
            string times = $"certificate {DescribeTime(certificate, path, now)}. {remedy}";
            return Refuse($"the peer's {times}", $"your {times}");
        }

        if (problems != X509ChainStatusFlags.NoError)
        {
            string remedy = problems.HasFlag(X509ChainStatusFlags.NotValidForUsage)
                    ? "Issue the certificate for both server and client authentication."
                : keyId is not null ? "The certificate was not derived from this cluster key."
                : "Give both nodes the same authority file, and append any intermediate certificates to the node's "
                    + "certificate file.";
            string issuer =
                $"certificate was issued by {Quote(certificate.Issuer)} and failed validation ({problems}). {remedy}";
            return Refuse($"the peer's {issuer}", $"your {issuer}");
        }

        IReadOnlyList<string> names = CertificateNames.Read(certificate);
        if (!Accepts(names))
        {
            string ours = PrintableText.From(string.Join(", ", PeerNames.Count > 0 ? PeerNames : OwnNames));
            string needed =
                $"has none of the names {ours}. Issue it with one of these names, or add one of its names to "
                + "PeerNames.";
            return Refuse($"the peer's certificate {needed}", $"your certificate {needed}");
        }

        return new PeerProof
        {
            KeyId = keyId ?? PrintableText.From(certificate.Issuer),
            CredentialFingerprint = Fingerprint,
            Identity = CertificateNames.IdentityOf(certificate),
            Name = CallerNameOf(certificate),
            Names = names,
            SharesOnlyGenericName = PeerNames.Count == 0 && OwnNames.Count > 0
                && !CertificateNames.MatchBeyondLocalhost(names, OwnNames),
            Id = CertificateNames.NodeIdOf(names),
            ExpiresAt = path.Certificates.Min(static one => (DateTimeOffset)one.NotAfter),
        };
    }

    /// <summary>Returns whether a peer with these names in its certificate belongs to the cluster.</summary>
    public bool Accepts(IReadOnlyList<string> names) => PeerNames.Count > 0
        ? CertificateNames.Match(names, PeerNames)
        : OwnNames.Count == 0 || CertificateNames.MatchLoosely(names, OwnNames);

    /// <summary>Returns the printable caller name of a certificate. A tab must not become a space, because the result
    /// could be another member's name.</summary>
    private static string? CallerNameOf(X509Certificate2 certificate) =>
        CertificateNames.CallerNameOf(certificate) is { } name
            ? PrintableText.From(name.Replace('\t', '\ufffd'))
            : null;

    /// <summary>Returns why a certificate is not valid at a time, as the end of a sentence; null if it is.</summary>
    public static string? DescribeTime(X509Certificate2 certificate, DateTimeOffset now)
    {
        DateTime time = now.UtcDateTime;
        DateTime from = certificate.NotBefore.ToUniversalTime();
        DateTime to = certificate.NotAfter.ToUniversalTime();
        return time >= from && time <= to ? null : string.Create(
            CultureInfo.InvariantCulture,
            $"{(time < from ? "is not valid before" : "expired at")} {(time < from ? from : to):yyyy-MM-dd HH:mm:ss} "
            + $"UTC, and the current time is {time:yyyy-MM-dd HH:mm:ss}");
    }

    /// <summary>Returns which certificate of a chain is not valid at a time, and why.</summary>
    private static string DescribeTime(X509Certificate2 certificate, TrustPath path, DateTimeOffset now) =>
        DescribeTime(certificate, now)
        ?? path.Certificates.Where(issuer => DescribeTime(issuer, now) is not null)
            .Select(issuer => $"depends on {Quote(issuer.Subject)}, which {DescribeTime(issuer, now)}").FirstOrDefault()
        ?? "is not valid at the current time";

    /// <summary>Quotes a name that the peer chose, truncated to 200 characters.</summary>
    public static string Quote(string name) =>
        PrintableText.From(name.Length <= 200 ? $"'{name}'" : $"'{name[..200]}...'");

    private static PeerProof Refuse(string problem, string reply) =>
        PeerProof.Refuse(TransportFailureReason.NotTrusted, problem, reply);
}
