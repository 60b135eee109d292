using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace NodeGroups.Transport;

/// <summary>Validates a node's own certificate as a peer with the same files would, so that mistakes are reported when
/// the files are loaded.</summary>
internal static class OwnCertificateCheck
{
    /// <summary>The maximum size of the node's certificate chain, which leaves space for the rest of the TLS
    /// handshake.</summary>
    private const int ChainLimit = ProtocolSniffingStream.Limit * 3 / 4;

    /// <summary>A node both listens and dials.</summary>
    private static readonly (string Name, string Usage)[] s_roles =
        [("server", "1.3.6.1.5.5.7.3.1"), ("client", "1.3.6.1.5.5.7.3.2")];

    /// <summary>Performs the checks that apply even to a program that only dials.</summary>
    /// <exception cref="InvalidDataException">The certificate is too large, or has no name.</exception>
    public static void ThrowIfUnusable(Credentials credentials, CertificateSource files)
    {
        int size = credentials.Own.IntermediateCertificates.Append(credentials.Own.TargetCertificate)
            .Sum(static one => one.RawDataMemory.Length);
        if (size > ChainLimit)
        {
            throw new InvalidDataException(
                $"The certificate chain in {files.Certificate} has {size} bytes, but peers accept at most "
                + $"{ChainLimit}. Use smaller certificates, or fewer intermediate certificates.");
        }

        if (credentials.PeerNames.Count == 0 && credentials.OwnNames.Count == 0)
        {
            throw new InvalidDataException(
                $"The certificate in {files.Certificate} has neither a DNS name nor a URI, so this node cannot "
                + "recognize its peers. Issue the certificate with such a name, or set PeerNames.");
        }
    }

    /// <summary>Checks that a peer would accept the certificate, both as a server and as a client.</summary>
    /// <exception cref="InvalidDataException">It would not; the message names file, line and cause.</exception>
    public static void ThrowIfPeersWouldReject(Credentials credentials, CertificateSource files, DateTimeOffset now)
    {
        foreach ((string role, string usage) in s_roles)
        {
            using TrustPath path = FindPath(credentials, credentials, now, usage);
            if (path.Problems != X509ChainStatusFlags.NoError)
            {
                throw new InvalidDataException(Explain(credentials, files, path, role, now));
            }
        }

        string place = credentials.Files[0].Location;
        if (KeyAuthority.KeyIdOf(credentials.Own.TargetCertificate) is not null)
        {
            throw new InvalidDataException(
                $"{place}: the issuer has a name that is reserved for cluster keys, so peers would reject the "
                + "certificate. Use another authority.");
        }

        if (SelfTestHandshake.FindProblem(credentials, now) is { } problem)
        {
            throw new InvalidDataException(
                $"{place}: this system's TLS library cannot use the certificate. Issue a certificate that allows "
                + "digital signatures, with SHA-256 and a P-256, P-384 or RSA key (at least 2048 bits for RSA). "
                + $"({problem})");
        }
    }

    /// <summary>Builds the chain from the certificate of <paramref name="shown"/> to the authorities of
    /// <paramref name="judge"/>.</summary>
    public static TrustPath FindPath(Credentials shown, Credentials judge, DateTimeOffset now, string? usage = null)
    {
        X509ChainPolicy policy = judge.CreatePolicy(now);
        policy.ExtraStore.AddRange(shown.Own.IntermediateCertificates.ToArray());
        if (usage is not null)
        {
            policy.ApplicationPolicy.Add(new Oid(usage));
        }

        return TrustPath.Find(shown.Own.TargetCertificate, policy);
    }

    /// <summary>Describes the certificate in the node's chain that is expired or not yet valid, with file and date;
    /// null if there is none.</summary>
    public static string? FindValidityProblem(Credentials credentials, DateTimeOffset now)
    {
        if (credentials.Files.All(one => Credentials.DescribeTime(one.Certificate, now) is null))
        {
            return null;
        }

        // A bundle may have an expired certificate that nothing depends on.
        using TrustPath path = FindPath(credentials, credentials, now);
        return path.Problems.HasFlag(X509ChainStatusFlags.NotTimeValid)
            ? DescribeValidityProblem(credentials, path, now)
            : null;
    }

    private static string DescribeValidityProblem(Credentials credentials, TrustPath path, DateTimeOffset now)
    {
        foreach (X509Certificate2 certificate in path.Certificates)
        {
            if (Credentials.DescribeTime(certificate, now) is { } lapse)
            {
                LocatedCertificate located = credentials.Files.FirstOrDefault(
                    one => one.Certificate.Thumbprint == certificate.Thumbprint, credentials.Files[0]);
                return $"{located.Location}: the certificate {Credentials.Quote(certificate.Subject)} {lapse}";
            }
        }

        return $"{credentials.Files[0].Location}: the certificate is not valid at the current time";
    }

    private static string Explain(
        Credentials credentials, CertificateSource files, TrustPath path, string role, DateTimeOffset now)
    {
        string place = credentials.Files[0].Location;
        if ((path.Problems & (X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot)) != 0)
        {
            return $"{place}: the certificate was issued by {Credentials.Quote(path.Certificates[^1].Issuer)}, which "
                + $"is not an authority in {files.Authority}. Use the authority file that contains this issuer, or "
                + "append the missing intermediate certificate to the node's certificate file.";
        }

        if (path.Problems.HasFlag(X509ChainStatusFlags.NotTimeValid))
        {
            return $"{DescribeValidityProblem(credentials, path, now)}.";
        }

        if (path.Problems.HasFlag(X509ChainStatusFlags.NotSignatureValid))
        {
            return $"{place}: the certificate was not signed by the authority in {files.Authority}, but by another "
                + "authority with the same name. Use the file of the authority that signed it.";
        }

        return path.Problems.HasFlag(X509ChainStatusFlags.NotValidForUsage)
            ? $"{place}: the certificate, or one of its issuers, does not allow {role} authentication. Issue it for "
                + "both server and client authentication."
            : $"{place}: the certificate failed validation against the authorities in {files.Authority} "
                + $"({path.Problems}).";
    }
}
