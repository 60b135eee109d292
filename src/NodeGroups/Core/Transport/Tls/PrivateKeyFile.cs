using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace NodeGroups.Transport;

/// <summary>Loads a certificate's private key from a PEM file, or explains why the key cannot be used.</summary>
internal static class PrivateKeyFile
{
    private const string Rsa = "1.2.840.113549.1.1.1";
    private const string EllipticCurve = "1.2.840.10045.2.1";

    public static bool IsKey(PemBlock block) => block.Label.EndsWith("PRIVATE KEY", StringComparison.Ordinal);

    /// <summary>Returns the first certificate, combined with its private key.</summary>
    /// <param name="certificates">The certificates of the node's file.</param>
    /// <param name="path">The key file, for messages.</param>
    /// <param name="bytes">Its content, one character for each byte.</param>
    /// <exception cref="InvalidDataException">The file has no key for it; the message names the cause.</exception>
    public static X509Certificate2 Attach(IReadOnlyList<LocatedCertificate> certificates, string path, string bytes)
    {
        PemBlock[] keys = [.. PemFile.Parse(path, bytes).Where(IsKey)];
        if (keys.Length == 0)
        {
            throw new InvalidDataException($"{path} contains no private key in PEM format.");
        }

        X509Certificate2 own =
            keys.Select(key => TryAttach(certificates[0], key, out _)).FirstOrDefault(static one => one is not null)
            ?? throw new InvalidDataException($"{keys[0].Location}: {Explain(certificates, keys[0])}");
        using AsymmetricAlgorithm? signer = own.GetRSAPrivateKey() ?? (AsymmetricAlgorithm?)own.GetECDsaPrivateKey();
        if (signer is null)
        {
            own.Dispose();
            throw new InvalidDataException(
                $"{certificates[0].Location}: the certificate does not allow RSA or ECDSA signatures. Issue it for an RSA "
                + "or ECDSA key, with the key usage digitalSignature.");
        }

        return own;
    }

    private static X509Certificate2? TryAttach(LocatedCertificate certificate, PemBlock key, out string? reason)
    {
        reason = null;
        try
        {
            return X509Certificate2.CreateFromPem(
                certificate.Certificate.ExportCertificatePem(), PemEncoding.Write(key.Label, key.Decode()));
        }
        catch (Exception exception)
            when (exception is CryptographicException or ArgumentException or InvalidDataException
                or PlatformNotSupportedException)
        {
            reason = exception.Message;
            return null;
        }
    }

    private static string Explain(IReadOnlyList<LocatedCertificate> certificates, PemBlock key)
    {
        if (key.Label == "ENCRYPTED PRIVATE KEY" || key.Body.Contains("Proc-Type:", StringComparison.Ordinal))
        {
            return "the private key is encrypted. Remove its password with: openssl pkey -in FILE.";
        }

        if (key.Label is not ("PRIVATE KEY" or "RSA PRIVATE KEY" or "EC PRIVATE KEY"))
        {
            return $"the format BEGIN {key.Label} is not supported. Use an RSA or ECDSA key in PKCS#8 format.";
        }

        string? algorithm = AlgorithmOf(key);
        if (algorithm is null)
        {
            return "the private key cannot be read, because it is incomplete or corrupt.";
        }

        if (algorithm is not (Rsa or EllipticCurve))
        {
            return $"the private key has the type {NameOf(algorithm)}, which is not supported. Issue the certificate "
                + "for an RSA or ECDSA key.";
        }

        foreach (LocatedCertificate later in certificates.Skip(1))
        {
            using X509Certificate2? attached = TryAttach(later, key, out _);
            if (attached is not null)
            {
                return $"the private key belongs to the certificate at {later.Location}, which is not the first in its "
                    + "file. Put the node's own certificate first, followed by its issuers.";
            }
        }

        // .NET has no specific exception for a mismatched key, so the cause may also be the system's cryptography.
        TryAttach(certificates[0], key, out string? reason)?.Dispose();
        return $"the private key does not belong to the certificate at {certificates[0].Location}. Replace both files "
            + $"together. If they do belong together, this system does not support them. The system reported: {reason}";
    }

    /// <summary>Returns the object identifier of a key's type; null if the key is damaged.</summary>
    private static string? AlgorithmOf(PemBlock key)
    {
        try
        {
            AsnReader fields = new AsnReader(key.Decode(), AsnEncodingRules.BER).ReadSequence();
            _ = fields.ReadInteger();
            return key.Label switch
            {
                "RSA PRIVATE KEY" => Rsa,
                "EC PRIVATE KEY" => EllipticCurve,
                _ => fields.ReadSequence().ReadObjectIdentifier(),
            };
        }
        catch (AsnContentException)
        {
            return null;
        }
    }

    private static string NameOf(string algorithm) => algorithm switch
    {
        "1.3.101.112" => "Ed25519",
        "1.3.101.113" => "Ed448",
        "1.2.840.113549.1.1.10" => "RSA-PSS",
        _ => algorithm,
    };
}
