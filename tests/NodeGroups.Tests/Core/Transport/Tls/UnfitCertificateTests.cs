using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>Certificates that are well formed, and that a cluster still cannot use.</summary>
internal sealed class UnfitCertificateTests
{
    private const string Name = "nodes.example";

    [Test]
    public void Certificate_without_names_should_need_peer_names()
    {
        using TestAuthority folder = new();
        ClusterSecurity security = Write(folder, issuer: "CN=a");

        Assert.That(TestStore.ProblemOf(security), Does.Contain("a.pem has neither a DNS name nor a URI"));
        security.PeerNames.Add(Name);
        Assert.That(() => new TestStore(security).Dispose(), Throws.Nothing);
    }

    [Test]
    public async Task Missing_issuer_should_not_be_downloaded()
    {
        using TestAuthority folder = new();
        using TcpListener server = new(IPAddress.Loopback, 0);
        server.Start();
        using CancellationTokenSource end = new();
        Task<bool> isAsked = Task.Run(() => IsAskedAsync(server, end.Token));
        X509AuthorityInformationAccessExtension link = new(null, [$"http://{server.LocalEndpoint}/issuer.cer"]);
        ClusterSecurity security = Write(folder, issuer: "CN=Missing", link);
        security.PeerNames.Add(Name);

        string problem = TestStore.ProblemOf(security);
        await end.CancelAsync();

        Assert.That(await isAsked, Is.False);
        Assert.That(problem, Does.Contain("'CN=Missing', which is not an authority in"));
    }

    [Test]
    public void Authority_that_is_named_like_that_of_a_key_should_stop_the_start()
    {
        using TestAuthority authority = new("nodegroups 0123abcd");

        Assert.That(
            TestStore.ProblemOf(authority.Issue("a", Name)), Does.Contain("a name that is reserved for cluster keys"));
    }

    [Test]
    public void Intermediate_certificates_should_count_towards_the_size_of_the_chain()
    {
        using TestAuthority root = new();
        using TestAuthority upper = new("Upper", root);
        using TestAuthority lower = new("Lower", upper);
        ClusterSecurity security = lower.Issue("a", Name, padding: (ProtocolSniffingStream.Limit * 3 / 4) - 600);
        Assert.That(() => new TestStore(security, isMember: false).Dispose(), Throws.Nothing);

        lower.Append("a", lower, upper);
        lower.Trust(root);

        Assert.That(TestStore.ProblemOf(security), Does.Contain("peers accept at most"));
    }

    [Test]
    [Platform("Linux")]
    public void Authority_of_the_same_name_with_another_key_should_be_named_as_the_cause()
    {
        using TestAuthority authority = new();
        using TestAuthority namesake = new();
        authority.Trust(namesake);

        Assert.That(
            TestStore.ProblemOf(authority.Issue("a", Name)),
            Does.Contain("but by another authority with the same name"));
    }

    [Test]
    public void Issuer_that_may_not_issue_should_be_named_as_the_cause()
    {
        using TestAuthority root = new();
        using TestAuthority issuer = new("Node", root, mayIssue: false);
        ClusterSecurity security = issuer.Issue("a", Name);
        issuer.Append("a", issuer);
        issuer.Trust(root);

        Assert.That(
            TestStore.ProblemOf(security),
            Does.Contain("failed validation against the authorities").And.Contain("InvalidBasicConstraints"));
    }

    /// <summary>Writes a certificate without DNS names and URIs. Without an extension, it is its own
    /// authority.</summary>
    private static ClusterSecurity Write(TestAuthority folder, string issuer, X509Extension? extension = null)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=a", key, HashAlgorithmName.SHA256);
        if (extension is not null)
        {
            request.CertificateExtensions.Add(extension);
        }

        using X509Certificate2 certificate = request.Create(
            new X500DistinguishedName(issuer),
            X509SignatureGenerator.CreateForECDsa(key),
            DateTimeOffset.UtcNow.AddDays(-1),
            DateTimeOffset.UtcNow.AddDays(1),
            [1]);
        string file = folder.PathOf("a.pem");
        File.WriteAllLines(file, [certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
        return ClusterSecurity.FromCertificates(file, file, extension is null ? file : folder.PathOf("authority.pem"));
    }

    /// <summary>Ends the first connection and refuses all later ones, so that no download waits.</summary>
    private static async Task<bool> IsAskedAsync(TcpListener server, CancellationToken cancellationToken)
    {
        try
        {
            using Socket asking = await server.AcceptSocketAsync(cancellationToken);
            server.Stop();
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }
}
