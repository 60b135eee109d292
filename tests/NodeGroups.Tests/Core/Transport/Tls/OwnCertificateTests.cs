using System.IO.Pipes;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>A node judges its own files before it uses them.</summary>
internal sealed class OwnCertificateTests
{
    private const string Name = "nodes.example";

    [TestCase("other authority", "a.pem, line 1", "'CN=Example authority', which is not an authority in")]
    [TestCase("authority of the same name", "a.pem, line 1", "authority.pem")]
    [TestCase("server only", "a.pem, line 1", "does not allow client authentication")]
    [TestCase("client only", "a.pem, line 1", "does not allow server authentication")]
    [TestCase("key agreement only", "a.pem, line 1", "the key usage digitalSignature")]
    [TestCase("no intermediate", "a.pem, line 1", "'CN=Issuing', which is not an authority in")]
    [TestCase("expired intermediate", "a.pem, line ", "the certificate 'CN=Issuing' expired at")]
    [TestCase("expired authority", "authority.pem, line 1", "the certificate 'CN=Issuing' expired at")]
    [TestCase("expired", "a.pem", "expired at")]
    [TestCase("not yet valid", "a.pem", "is not valid before")]
    [TestCase("too large", "a.pem", "peers accept at most")]
    [TestCase("reverse order", "a.key, line 1", "not the first in its file. Put the node's own certificate first")]
    [TestCase("other key", "a.key, line 1", "does not belong to the certificate at")]
    [TestCase("encrypted key", "a.key, line 1", "is encrypted")]
    [TestCase("encrypted key of old", "a.key, line 1", "is encrypted")]
    [TestCase("Ed25519", "a.key, line 1", "has the type Ed25519")]
    [TestCase("OpenSSH", "a.key, line 1", "BEGIN OPENSSH PRIVATE KEY is not supported")]
    [TestCase("damaged key", "a.key, line 1", "the private key cannot be read")]
    [TestCase("DER key", "a.key, line 1", "the data is in DER format")]
    [TestCase("no key", "a.key", "contains no private key")]
    [TestCase("PFX", "a.pem, line 1", "PKCS#12 (PFX)")]
    [TestCase("swapped", "a.pem", "It contains a private key")]
    [TestCase("empty", "authority.pem", "The file is empty")]
    [TestCase("folder", "authority.pem", "is a folder")]
    public void Wrong_files_should_stop_the_start_and_change_nothing_later(string defect, string place, string cause)
    {
        using TestAuthority authority = new();
        ClusterSecurity security = authority.Issue("a", Name);
        using TestStore running = new(security);

        Spoil(authority, defect);

        Assert.That(TestStore.ProblemOf(security), Does.Contain(authority.PathOf(place)).And.Contain(cause));
        Assert.That(running.Reload(), Is.False);
        Assert.That(running.Lines(1423).Single(), Does.Contain(authority.PathOf(place)).And.Contain(cause));
    }

    /// <summary>The chain is valid, but no TLS 1.2 or 1.3 of OpenSSL signs with this key.</summary>
    [Test]
    [Platform("Linux")]
    public void Key_that_the_system_does_not_use_should_stop_the_start()
    {
        using TestAuthority authority = new();
        ECCurve p224 = ECCurve.CreateFromValue("1.3.132.0.33");
        ClusterSecurity security = authority.Issue("a", Name, key: ECDsa.Create(p224));

        Assert.That(TestStore.ProblemOf(security), Does.Contain("a.pem, line 1: this system's TLS library cannot use"));
    }

    [TestCase("RSA in PKCS#1")]
    [TestCase("P-521 with parameters")]
    [TestCase("key usages of Vault")]
    [TestCase("all in one file")]
    [TestCase("its own authority")]
    [TestCase("expired authority beside it")]
    public void Usual_files_should_be_accepted(string form)
    {
        using TestAuthority authority = new();
        using TestAuthority expired = new("Old", days: -1);
        ClusterSecurity security = authority.Issue("a", Name);
        string key = authority.PathOf("a.key");
        switch (form)
        {
            case "RSA in PKCS#1":
                RSA rsa = RSA.Create(2048);
                string pkcs1 = rsa.ExportRSAPrivateKeyPem();
                authority.Issue("a", Name, key: rsa);
                File.WriteAllText(key, pkcs1);
                break;
            case "P-521 with parameters":
                ECDsa curve = ECDsa.Create(ECCurve.NamedCurves.nistP521);
                string sec1 = curve.ExportECPrivateKeyPem();
                authority.Issue("a", Name, key: curve);
                string parameters = PemEncoding.WriteString("EC PARAMETERS", Convert.FromHexString("06052b81040023"));
                File.WriteAllText(key, $"{parameters}\n{sec1}");
                break;
            case "key usages of Vault":
                authority.Issue("a", Name, keyUsage: X509KeyUsageFlags.DigitalSignature
                    | X509KeyUsageFlags.KeyAgreement | X509KeyUsageFlags.KeyEncipherment);
                break;
            case "all in one file":
                File.AppendAllText(key, File.ReadAllText(authority.PathOf("a.pem")) + authority.Pem);
                security = ClusterSecurity.FromCertificates(key, key, key);
                break;
            case "its own authority":
                security = ClusterSecurity.FromCertificates(authority.PathOf("a.pem"), key, authority.PathOf("a.pem"));
                break;
            default:
                authority.Trust(expired, authority);
                break;
        }

        using TestStore node = new(security);

        Assert.That(node.Store.Current.OwnCallerName, Is.EqualTo("a"));
        Assert.That(node.Store.Problem, Is.Null);
    }

    [Test]
    [Platform("Linux")]
    public void Pipe_should_be_read_once_for_both_settings_and_all_later_looks()
    {
        using TestAuthority authority = new();
        authority.Issue("a", Name);
        using AnonymousPipeServerStream pipe = new(PipeDirection.Out);
        string path = $"/dev/fd/{pipe.GetClientHandleAsString()}";
        using IDisposable reader = pipe.ClientSafePipeHandle;
        pipe.Write([.. File.ReadAllBytes(authority.PathOf("a.pem")), .. File.ReadAllBytes(authority.PathOf("a.key"))]);
        pipe.Close();
        ClusterSecurity security = ClusterSecurity.FromCertificates(path, path, authority.PathOf("authority.pem"));

        using TestStore node = new(security);
        node.Reload();
        using TestStore reconnected = new(security);

        Assert.That(node.Lines(1423), Is.Empty);
        Assert.That(reconnected.Store.Current.OwnCallerName, Is.EqualTo("a"));
    }

    [Test]
    public void Program_that_only_dials_should_take_a_certificate_for_clients()
    {
        using TestAuthority authority = new();

        using TestStore command = new(authority.Issue("a", Name, usage: TestAuthority.Client), isMember: false);

        Assert.That(command.Store.Current.OwnCallerName, Is.EqualTo("a"));
    }

    /// <summary>Nodes may list each other and not themselves, so this does not stop the start.</summary>
    [TestCase("other.example", 1)]
    [TestCase("*.example", 0)]
    public void Node_should_warn_if_its_peer_names_leave_it_out(string peerName, int warnings)
    {
        using TestAuthority authority = new();
        ClusterSecurity security = authority.Issue("a", Name);
        security.PeerNames.Add(peerName);

        using TestStore node = new(security);

        Assert.That(node.Lines(1441).Count(), Is.EqualTo(warnings));
    }

    [Test]
    public void Windows_without_a_user_profile_should_use_the_keys_of_the_machine_or_name_the_setting()
    {
        using TestAuthority authority = new();
        using X509Certificate2 stored = X509Certificate2.CreateFromPem(authority.Pem);

        Assert.That(
            CertificateFiles.StoreKey(
                place => place == X509KeyStorageFlags.MachineKeySet ? stored : throw new CryptographicException()),
            Is.SameAs(stored));
        Assert.That(
            () => CertificateFiles.StoreKey(static _ => throw new CryptographicException()),
            Throws.TypeOf<InvalidDataException>().With.Message.Contains("Load User Profile"));
    }

    private static void Spoil(TestAuthority authority, string defect)
    {
        using TestAuthority other = new(defect == "other authority" ? "Other" : "Example authority");
        using TestAuthority issuing =
            new("Issuing", authority, days: defect.StartsWith("expired", StringComparison.Ordinal) ? -1 : 30);
        issuing.Issue("a", Name);
        string certificate = authority.PathOf("a.pem");
        string key = authority.PathOf("a.key");
        string authorities = authority.PathOf("authority.pem");
        switch (defect)
        {
            case "other authority" or "authority of the same name":
                authority.Trust(other);
                break;
            case "server only":
                authority.Issue("a", Name, usage: TestAuthority.Server);
                break;
            case "client only":
                authority.Issue("a", Name, usage: TestAuthority.Client);
                break;
            case "key agreement only":
                authority.Issue("a", Name, keyUsage: X509KeyUsageFlags.KeyAgreement);
                break;
            case "no intermediate":
                authority.Take("a", issuing);
                break;
            case "expired intermediate":
                authority.Take("a", issuing);
                authority.Append("a", issuing);
                break;
            case "expired authority":
                authority.Take("a", issuing);
                authority.Trust(issuing);
                break;
            case "expired":
                authority.Issue("a", Name, to: TimeSpan.FromHours(-1));
                break;
            case "not yet valid":
                authority.Issue("a", Name, from: TimeSpan.FromHours(1));
                break;
            case "too large":
                authority.Issue("a", Name, padding: 30_000);
                break;
            case "reverse order":
                File.WriteAllText(certificate, authority.Pem + File.ReadAllText(certificate));
                break;
            case "PFX":
                using (X509Certificate2 own = X509Certificate2.CreateFromPemFile(certificate, key))
                {
                    File.WriteAllBytes(certificate, own.Export(X509ContentType.Pkcs12));
                }

                break;
            case "swapped":
                File.Copy(key, certificate, overwrite: true);
                break;
            case "empty":
                File.WriteAllText(authorities, "\n");
                break;
            case "folder":
                File.Delete(authorities);
                Directory.CreateDirectory(authorities);
                break;
            default:
                File.WriteAllBytes(key, SpoiledKey(defect));
                break;
        }
    }

    private static byte[] SpoiledKey(string defect)
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        PbeParameters encryption = new(PbeEncryptionAlgorithm.Aes128Cbc, HashAlgorithmName.SHA256, 1);
        return defect == "DER key" ? key.ExportPkcs8PrivateKey() : Encoding.ASCII.GetBytes(defect switch
        {
            "other key" => key.ExportPkcs8PrivateKeyPem(),
            "encrypted key" => key.ExportEncryptedPkcs8PrivateKeyPem("password", encryption),
            "encrypted key of old" => key.ExportECPrivateKeyPem().Replace(
                "-\n", "-\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\n", StringComparison.Ordinal),
            "Ed25519" => PemEncoding.WriteString(
                "PRIVATE KEY", [.. Convert.FromHexString("302e020100300506032b657004220420"), .. new byte[32]]),
            "OpenSSH" => PemEncoding.WriteString("OPENSSH PRIVATE KEY", "openssh-key-v1"u8),
            "damaged key" => PemEncoding.WriteString("PRIVATE KEY", key.ExportPkcs8PrivateKey().AsSpan(..60)),
            _ => key.ExportSubjectPublicKeyInfoPem(),
        });
    }
}
