using System.Net;
using System.Security.Cryptography.X509Certificates;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>Which names in a certificate count, and when two of them are the same.</summary>
internal sealed class AlternativeNameTests
{
    [Test]
    public void Names_of_other_kinds_should_be_skipped()
    {
        SubjectAlternativeNameBuilder names = new();
        names.AddEmailAddress("admin@nodes.example");
        names.AddDnsName("a.example");
        names.AddIpAddress(IPAddress.Loopback);
        names.AddUserPrincipalName("a@nodes.example");
        names.AddUri(new Uri("spiffe://example/a"));

        Assert.That(CertificateNames.Read([names.Build().RawData]), Is.EqualTo(["a.example", "spiffe://example/a"]));
    }

    [Test]
    public void Damaged_list_should_give_no_name_even_from_before_the_damage()
    {
        // Two DNS names; the second has one of its five bytes.
        byte[] list = [0x30, 6, 0x82, 1, (byte)'a', 0x82, 5, (byte)'b'];

        Assert.That(CertificateNames.Read([list]), Is.Empty);
    }

    [TestCase("a.nodes.example", true)]
    [TestCase(".nodes.example", false)]
    [TestCase("nodes.example", false)]
    [TestCase("a.b.nodes.example", false)]
    public void Wildcard_should_stand_for_exactly_one_label(string name, bool fits) =>
        Assert.That(CertificateNames.Match([name], ["*.nodes.example"]), Is.EqualTo(fits));

    [Test]
    public void Identity_should_ignore_order_and_the_case_of_dns_names_but_not_that_of_uris()
    {
        string joined = CertificateNames.Join(["spiffe://example/a", "B.example", "spiffe://example/A", "b.example"]);

        Assert.That(joined, Is.EqualTo("b.example, spiffe://example/A, spiffe://example/a"));
    }
}
