using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>No certificate in a file is lost without a word, and a file without one is described.</summary>
internal sealed class CertificateFileContentTests
{
    [TestCase("request", " It contains only a certificate request.")]
    [TestCase("white space", " The file is empty.")]
    [TestCase("other text", "")]
    public void File_without_a_certificate_should_be_refused_with_what_it_has(string content, string instead)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        string bytes = content switch
        {
            "request" => new CertificateRequest("CN=a", key, HashAlgorithmName.SHA256).CreateSigningRequestPem(),
            "white space" => " \r\n",
            _ => "404 Not Found",
        };

        Assert.That(ProblemOf(bytes), Is.EqualTo($"ca.pem contains no certificate in PEM format.{instead}"));
    }

    [Test]
    public void Block_with_two_certificates_should_be_refused()
    {
        string block = PemEncoding.WriteString("CERTIFICATE", [.. CreateDer(1), .. CreateDer(2)]);

        Assert.That(ProblemOf(block), Does.StartWith("ca.pem, line 1: the certificate cannot be read,"));
    }

    [Test]
    public void Binary_certificate_before_a_block_should_be_refused()
    {
        string bytes = $"{Encoding.Latin1.GetString(CreateDer(1))}\n"
            + PemEncoding.WriteString("CERTIFICATE", CreateDer(2));

        Assert.That(ProblemOf(bytes), Does.StartWith("ca.pem, line 1: the data is in DER format"));
    }

    /// <summary>The serial number 3 has the same bytes as the version of a PKCS#12 archive.</summary>
    [TestCase(5)]
    [TestCase(100)]
    public void Binary_certificate_should_be_known_by_its_start_alone(int length) => Assert.That(
        ProblemOf(Encoding.Latin1.GetString(CreateDer(3), 0, length)),
        Does.StartWith("ca.pem, line 1: the data is in DER format"));

    [Test]
    public void Authority_appended_to_a_file_in_utf16_should_be_read()
    {
        using TestAuthority first = new("First");
        using TestAuthority second = new("Second");
        ClusterSecurity security = first.Issue("a", "nodes.example");
        File.WriteAllText(first.PathOf("authority.pem"), first.Pem, Encoding.Unicode);
        File.AppendAllText(first.PathOf("authority.pem"), second.Pem);

        using TestStore node = new(security);

        Assert.That(node.Store.Current.AcceptedKeys, Is.EquivalentTo(["CN=First", "CN=Second"]));
    }

    private static string ProblemOf(string bytes) =>
        Assert.Throws<InvalidDataException>(() => CertificateFiles.Parse("ca.pem", bytes))!.Message;

    private static byte[] CreateDer(byte serialNumber)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        CertificateRequest request = new("CN=Example authority", key, HashAlgorithmName.SHA256);
        using X509Certificate2 certificate = request.Create(
            request.SubjectName,
            X509SignatureGenerator.CreateForECDsa(key),
            DateTimeOffset.UtcNow,
            DateTimeOffset.UtcNow.AddDays(1),
            [serialNumber]);
        return certificate.RawData;
    }
}
