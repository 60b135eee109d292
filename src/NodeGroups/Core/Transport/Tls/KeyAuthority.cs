using System.Buffers;
using System.Globalization;
using System.Numerics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>The certificate authority that is derived from a cluster key. Every node with the same key and cluster ID
/// derives the same authority, so each can issue its own TLS certificate, which all others accept.</summary>
internal sealed class KeyAuthority : IDisposable
{
    private const string NamePrefix = "nodegroups ";
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";
    private const string ClientAuthentication = "1.3.6.1.5.5.7.3.2";

    /// <summary>The order of the curve P-256.</summary>
    private static readonly BigInteger s_order = BigInteger.Parse(
        "00FFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551",
        NumberStyles.HexNumber,
        CultureInfo.InvariantCulture);

    private static readonly SearchValues<char> s_digits = SearchValues.Create("0123456789abcdef");
    private readonly ECDsa _key;
    private readonly X500DistinguishedName _name;
    private readonly X509AuthorityKeyIdentifierExtension _issuer;

    public KeyAuthority(ClusterKey key, string clusterId)
    {
        _key = Derive(key, clusterId);
        KeyId = Convert.ToHexStringLower(SHA256.HashData(_key.ExportSubjectPublicKeyInfo()))[..8];
        _name = new X500DistinguishedName($"CN={NamePrefix}{KeyId}");
        CertificateRequest request = new(_name, _key, HashAlgorithmName.SHA256);
        X509SubjectKeyIdentifierExtension identifier = new(request.PublicKey, critical: false);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, true, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        request.CertificateExtensions.Add(identifier);
        Certificate = request.Create(
            _name,
            X509SignatureGenerator.CreateForECDsa(_key),
            new DateTimeOffset(2000, 1, 1, 0, 0, 0, TimeSpan.Zero),
            new DateTimeOffset(2100, 1, 1, 0, 0, 0, TimeSpan.Zero),
            NewSerialNumber());

        // Each process signs its own copy of the authority. The copies share name and key, but not serial numbers, so
        // refer to the issuer by its key.
        _issuer = X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(identifier);
    }

    /// <summary>Gets 8 hexadecimal digits that identify the key in this cluster. Logs may show nothing else about the
    /// key.</summary>
    public string KeyId { get; }

    /// <summary>Gets the authority's own certificate.</summary>
    public X509Certificate2 Certificate { get; }

    /// <summary>Reads which key a certificate claims to come from.</summary>
    /// <returns>A key id, or null when it comes from no cluster key.</returns>
    public static string? KeyIdOf(X509Certificate2 certificate)
    {
        string issuer = certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: true);
        return issuer.StartsWith(NamePrefix, StringComparison.Ordinal) && issuer.Length == NamePrefix.Length + 8
            && issuer.AsSpan(NamePrefix.Length).IndexOfAnyExcept(s_digits) < 0
            ? issuer[NamePrefix.Length..]
            : null;
    }

    /// <summary>Issues a certificate that proves a node's name and id.</summary>
    public X509Certificate2 Issue(string name, NodeId id, DateTimeOffset from, DateTimeOffset to)
    {
        X500DistinguishedNameBuilder subject = new();
        subject.AddCommonName(name);
        SubjectAlternativeNameBuilder names = new();
        names.AddUri(CertificateNames.UriOf(id));
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new(subject.Build(), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, critical: true));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(
            [new Oid(ServerAuthentication), new Oid(ClientAuthentication)], critical: false));
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(_issuer);
        using X509Certificate2 issued = request.Create(
            _name, X509SignatureGenerator.CreateForECDsa(_key), from, to, NewSerialNumber());
        return CertificateFiles.MakeUsable(issued.CopyWithPrivateKey(key));
    }

    public void Dispose()
    {
        _key.Dispose();
        Certificate.Dispose();
    }

    private static ECDsa Derive(ClusterKey key, string clusterId)
    {
        byte[] info = [.. "nodegroups ca 1"u8, 0, .. Encoding.ASCII.GetBytes(clusterId)];
        byte[] material = HKDF.DeriveKey(HashAlgorithmName.SHA256, key.Secret, 48, [], info);
        BigInteger number = (new BigInteger(material, isUnsigned: true, isBigEndian: true) % (s_order - 1)) + 1;
        byte[] bytes = number.ToByteArray(isUnsigned: true, isBigEndian: true);
        byte[] secret = new byte[32];
        bytes.CopyTo(secret, secret.Length - bytes.Length);
        return ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = secret });
    }

    private static byte[] NewSerialNumber()
    {
        byte[] number = RandomNumberGenerator.GetBytes(16);
        number[0] &= 0x7F;
        number[0] |= 1;
        return number;
    }
}
