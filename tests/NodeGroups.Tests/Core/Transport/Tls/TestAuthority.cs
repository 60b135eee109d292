using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace NodeGroups.Tests.Transport;

/// <summary>Issues certificates as a company does, as PEM files in a folder of its own.</summary>
internal sealed class TestAuthority : IDisposable
{
    public const string Server = "1.3.6.1.5.5.7.3.1";
    public const string Client = "1.3.6.1.5.5.7.3.2";
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("nodegroups-");
    private readonly ECDsa _key;
    private readonly X500DistinguishedName _name;

    /// <summary>Creates a root, or an intermediate authority below a parent. With <paramref name="keyOf"/>, it is
    /// another one issued anew.</summary>
    public TestAuthority(
        string name = "Example authority", TestAuthority? parent = null, int days = 30, bool mayIssue = true,
        string? usage = null, TestAuthority? keyOf = null)
    {
        _key = keyOf is null
            ? ECDsa.Create(ECCurve.NamedCurves.nistP256)
            : ECDsa.Create(keyOf._key.ExportParameters(includePrivateParameters: true));
        X500DistinguishedNameBuilder subject = new();
        subject.AddCommonName(name);
        _name = subject.Build();
        CertificateRequest request = new(_name, _key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(mayIssue, false, 0, critical: true));
        if (usage is not null)
        {
            request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid(usage)], critical: false));
        }

        Pem = (parent ?? this).Sign(request, TimeSpan.FromDays(-30), TimeSpan.FromDays(days));
        File.WriteAllText(PathOf("authority.pem"), Pem);
    }

    /// <summary>Gets the authority's certificate, without a last line end.</summary>
    public string Pem { get; }

    /// <summary>Issues a certificate for DNS names and URIs, separated by spaces, with some bytes more if it should be
    /// large.</summary>
    public ClusterSecurity Issue(
        string file, string names, TimeSpan? from = null, TimeSpan? to = null, string? usage = null,
        string? subject = null, int padding = 0, AsymmetricAlgorithm? key = null, X509KeyUsageFlags? keyUsage = null)
    {
        using AsymmetricAlgorithm own = key ?? ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request =
            new(new X500DistinguishedName(subject ?? $"CN={file}"), new PublicKey(own), HashAlgorithmName.SHA256);
        SubjectAlternativeNameBuilder alternatives = new();
        foreach (string name in names.Split(' '))
        {
            if (name.Contains(':', StringComparison.Ordinal))
            {
                alternatives.AddUri(new Uri(name));
            }
            else
            {
                alternatives.AddDnsName(name);
            }
        }

        request.CertificateExtensions.Add(alternatives.Build());
        OidCollection usages = usage is null ? [new Oid(Server), new Oid(Client)] : [new Oid(usage)];
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(usages, critical: false));
        if (keyUsage is { } flags)
        {
            request.CertificateExtensions.Add(new X509KeyUsageExtension(flags, critical: true));
        }

        if (padding > 0)
        {
            request.CertificateExtensions.Add(new X509Extension("2.999.1", new byte[padding], false));
        }

        File.WriteAllText(
            PathOf($"{file}.pem"), Sign(request, from ?? TimeSpan.FromDays(-1), to ?? TimeSpan.FromDays(1)));
        File.WriteAllText(PathOf($"{file}.key"), own.ExportPkcs8PrivateKeyPem());
        return ClusterSecurity.FromCertificates(
            PathOf($"{file}.pem"), PathOf($"{file}.key"), PathOf("authority.pem"));
    }

    /// <summary>Writes the authority file in this folder.</summary>
    public void Trust(params TestAuthority[] authorities) =>
        File.WriteAllLines(PathOf("authority.pem"), authorities.Select(static authority => authority.Pem));

    /// <summary>Appends intermediate certificates to one that was issued.</summary>
    public void Append(string file, params TestAuthority[] issuers) =>
        File.AppendAllLines(PathOf($"{file}.pem"), issuers.Select(static issuer => $"\n{issuer.Pem}"));

    /// <summary>Replaces a certificate and its key in this folder by those that another authority has issued.</summary>
    public void Take(string file, TestAuthority issuer)
    {
        File.Copy(issuer.PathOf($"{file}.pem"), PathOf($"{file}.pem"), overwrite: true);
        File.Copy(issuer.PathOf($"{file}.key"), PathOf($"{file}.key"), overwrite: true);
    }

    public string PathOf(string file) => Path.Combine(_folder.FullName, file);

    public void Dispose()
    {
        _key.Dispose();
        _folder.Delete(recursive: true);
    }

    private string Sign(CertificateRequest request, TimeSpan from, TimeSpan to)
    {
        using X509Certificate2 certificate = request.Create(
            _name,
            X509SignatureGenerator.CreateForECDsa(_key),
            DateTimeOffset.UtcNow + from,
            DateTimeOffset.UtcNow + to,
            RandomNumberGenerator.GetBytes(8));
        return certificate.ExportCertificatePem();
    }
}
