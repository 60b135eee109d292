using System.Text;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>Bundles and chains, as tools write them and people join them.</summary>
internal sealed class PemFileTests
{
    private static readonly string[] Pems = [.. "abc".Select(static name => Create($"{name}"))];

    [TestCase("no line ends")]
    [TestCase("CR")]
    [TestCase("byte order marks")]
    [TestCase("UTF-16")]
    [TestCase("UTF-16 appended")]
    [TestCase("Latin-1 between")]
    [TestCase("comment without a line end")]
    [TestCase("folded by YAML")]
    [TestCase("indented")]
    [TestCase("marked by Ansible")]
    [TestCase("words of markers in comments")]
    [TestCase("dashes lost")]
    [TestCase("old label")]
    public void Every_certificate_of_a_joined_file_should_be_read(string form)
    {
        string lines = string.Join('\n', Pems);
        string bytes = form switch
        {
            "no line ends" => string.Concat(Pems),
            "CR" => lines.Replace('\n', '\r'),
            "byte order marks" => string.Concat(Pems.Select(static pem => Saved(Encoding.UTF8, pem))),
            "UTF-16" => Saved(Encoding.BigEndianUnicode, lines),
            "UTF-16 appended" => Pems[0] + Saved(Encoding.Unicode, $"{Pems[1]}\r\n") + Pems[2],
            "Latin-1 between" => string.Join("\nBag Attributes\n    friendlyName: M\u00fcller\n", Pems),
            "comment without a line end" => string.Join("\n# next", Pems),
            "words of markers in comments" =>
                string.Join("\n# FRONTEND CERTIFICATE\n# BACKEND PRIVATE KEY\n# BEGIN CERTIFICATE of b\n", Pems),
            "dashes lost" => lines.Replace("-----", string.Empty, StringComparison.Ordinal),
            "folded by YAML" => lines.Replace('\n', ' '),
            "indented" => lines.Replace("\n", "\r\n\t  ", StringComparison.Ordinal),
            "marked by Ansible" => $"# BEGIN ANSIBLE MANAGED BLOCK\n{lines}\n# END ANSIBLE MANAGED BLOCK\n",
            _ => lines.Replace(" CERTIFICATE", " X509 CERTIFICATE", StringComparison.Ordinal),
        };

        Assert.That(
            CertificateFiles.Parse("ca.pem", bytes).Select(static one => one.Certificate.Subject),
            Is.EqualTo(["CN=a", "CN=b", "CN=c"]));
    }

    [TestCase("cut", "BEGIN CERTIFICATE has no matching END")]
    [TestCase("cut before the next", "BEGIN CERTIFICATE has no matching END")]
    [TestCase("cut in its first line", "a BEGIN line is truncated")]
    [TestCase("only its end", "END CERTIFICATE has no matching BEGIN")]
    [TestCase("line lost", "the certificate cannot be read")]
    [TestCase("escaped line ends", "is not valid base64. Its line breaks are escaped as")]
    [TestCase("commented out", "Remove the whole block")]
    [TestCase("trusted", "BEGIN TRUSTED CERTIFICATE is not supported. Convert the file with: openssl x509")]
    [TestCase("PKCS7", "BEGIN PKCS7 is not supported")]
    [TestCase("DER", "the data is in DER format, not PEM")]
    [TestCase("encoded twice", "Decode the file with base64 -d")]
    public void Part_that_cannot_be_read_should_be_refused_with_its_line(string defect, string cause)
    {
        string pem = Pems[1];
        string part = defect switch
        {
            "cut" => pem[..100],
            "cut before the next" => pem[..100] + Pems[2],
            "cut in its first line" => pem[..14],
            "only its end" => "-----END CERTIFICATE-----",
            "line lost" => string.Join('\n', pem.Split('\n').Where(static (_, line) => line != 2)),
            "escaped line ends" => pem.Replace("\n", "\\n", StringComparison.Ordinal),
            "commented out" => $"# {pem.Replace("\n", "\n# ", StringComparison.Ordinal)}",
            "trusted" => pem.Replace(" CERTIFICATE", " TRUSTED CERTIFICATE", StringComparison.Ordinal),
            "PKCS7" => pem.Replace(" CERTIFICATE", " PKCS7", StringComparison.Ordinal),
            "DER" => Encoding.Latin1.GetString(PemFile.Parse("b.pem", pem)[0].Decode()),
            _ => Convert.ToBase64String(Encoding.ASCII.GetBytes(pem)),
        };
        int line = Pems[0].Split('\n').Length + 1;

        Assert.That(
            () => CertificateFiles.Parse("ca.pem", $"{Pems[0]}\r\n{part}"),
            Throws.TypeOf<InvalidDataException>()
                .With.Message.StartsWith($"ca.pem, line {line}").And.Message.Contains(cause));
    }

    private static string Saved(Encoding encoding, string text) =>
        Encoding.Latin1.GetString([.. encoding.Preamble, .. encoding.GetBytes(text)]);

    private static string Create(string name)
    {
        using TestAuthority authority = new(name);
        return authority.Pem;
    }
}
