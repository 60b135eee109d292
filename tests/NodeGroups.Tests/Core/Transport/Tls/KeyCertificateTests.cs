using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>The certificates that follow from a cluster key allow what nodes need, and no more.</summary>
internal sealed class KeyCertificateTests
{
    private static readonly NodeId s_id = new(7, 9);

    [Test]
    public void Authority_should_sign_certificates_of_nodes_and_nothing_else()
    {
        using KeyAuthority authority = Create();

        X509BasicConstraintsExtension limits = Find<X509BasicConstraintsExtension>(authority.Certificate);
        X509KeyUsageExtension usage = Find<X509KeyUsageExtension>(authority.Certificate);

        Assert.That(limits.CertificateAuthority, Is.True);
        Assert.That(limits.HasPathLengthConstraint, Is.True, "no authority below it");
        Assert.That(limits.PathLengthConstraint, Is.Zero);
        Assert.That(usage.KeyUsages, Is.EqualTo(X509KeyUsageFlags.KeyCertSign));
        Assert.That(CriticalOf(authority.Certificate), Is.EquivalentTo(new[] { limits.Oid!.Value, usage.Oid!.Value }));
    }

    [Test]
    public void Certificate_of_a_node_should_not_be_an_authority()
    {
        using KeyAuthority authority = Create();
        using X509Certificate2 issued = Issue(authority);

        X509BasicConstraintsExtension limits = Find<X509BasicConstraintsExtension>(issued);

        Assert.That(limits.CertificateAuthority, Is.False);
        Assert.That(limits.HasPathLengthConstraint, Is.False, "RFC 5280 allows one only for authorities");
        Assert.That(limits.Critical, Is.True);
    }

    [Test]
    public void Certificate_of_a_node_should_only_sign_for_both_ends_of_tls()
    {
        using KeyAuthority authority = Create();
        using X509Certificate2 issued = Issue(authority);

        X509KeyUsageExtension usage = Find<X509KeyUsageExtension>(issued);
        X509EnhancedKeyUsageExtension roles = Find<X509EnhancedKeyUsageExtension>(issued);

        Assert.That(usage.KeyUsages, Is.EqualTo(X509KeyUsageFlags.DigitalSignature));
        Assert.That(usage.Critical, Is.True);
        Assert.That(
            roles.EnhancedKeyUsages.Cast<Oid>().Select(static role => role.Value),
            Is.EquivalentTo([TestAuthority.Server, TestAuthority.Client]));
        Assert.That(roles.Critical, Is.False);
    }

    [Test]
    public void Certificate_of_a_node_should_prove_its_id()
    {
        using KeyAuthority authority = Create();
        using X509Certificate2 issued = Issue(authority);

        Assert.That(CertificateNames.NodeIdOf(CertificateNames.Read(issued)), Is.EqualTo(s_id));
    }

    /// <summary>The serial number of the authority differs from process to process.</summary>
    [Test]
    public void Certificate_of_a_node_should_name_its_authority_by_the_key_alone()
    {
        using KeyAuthority authority = Create();
        using X509Certificate2 issued = Issue(authority);

        X509AuthorityKeyIdentifierExtension issuer = Find<X509AuthorityKeyIdentifierExtension>(issued);

        Assert.That(
            issuer.KeyIdentifier?.ToArray(),
            Is.EqualTo(
                Find<X509SubjectKeyIdentifierExtension>(authority.Certificate).SubjectKeyIdentifierBytes.ToArray()));
        Assert.That(issuer.SerialNumber, Is.Null);
    }

    [TestCase("nodegroups 0123cdef", "0123cdef")]
    [TestCase("nodegroups 0123cde", null)]
    [TestCase("nodegroups 0123cdef0", null)]
    [TestCase("nodegroups x123cdef", null)]
    [TestCase("nodegroups 0123cdex", null)]
    [TestCase("Example CA 20260101", null)]
    public void Only_the_exact_name_of_an_issuer_should_stand_for_a_cluster_key(string issuer, string? keyId)
    {
        using TestAuthority authority = new(issuer);
        using X509Certificate2 certificate = X509Certificate2.CreateFromPem(authority.Pem);

        Assert.That(KeyAuthority.KeyIdOf(certificate), Is.EqualTo(keyId));
    }

    private static KeyAuthority Create() => new(ClusterKey.ParseAll(ClusterSecurity.CreateKey()).Single(), "test");

    private static X509Certificate2 Issue(KeyAuthority authority) =>
        authority.Issue("a", s_id, DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));

    private static T Find<T>(X509Certificate2 certificate)
        where T : X509Extension => certificate.Extensions.OfType<T>().Single();

    private static IEnumerable<string?> CriticalOf(X509Certificate2 certificate) =>
        certificate.Extensions.Where(static one => one.Critical).Select(static one => one.Oid?.Value);
}
