using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>Nodes with certificates of the user's own.</summary>
internal sealed class CertificateTests
{
    [Test]
    public async Task Certificates_with_a_common_name_should_connect()
    {
        using TestAuthority authority = new();
        await using TestNode one = await OpenAsync(1, authority.Issue("a", "nodes.example"));
        await using TestNode other = await OpenAsync(2, authority.Issue("b", "nodes.example"));

        await one.SendAsync(other, TestNode.Frame(7));

        Assert.That(TestNode.Number(await other.NextFrameAsync()), Is.EqualTo(7));
    }

    [TestCase("other name", "has none of the names nodes.example")]
    [TestCase("server only", "Issue the certificate for both server and client authentication")]
    [TestCase("other authority", "the same authority file")]
    public async Task Certificate_with_a_defect_should_be_refused_with_the_reason(string defect, string reason)
    {
        using TestAuthority authority = new();
        using TestAuthority other = new();
        ClusterSecurity bad = defect switch
        {
            "other name" => authority.Issue("b", "web.example"),
            "server only" => authority.Issue("b", "nodes.example", usage: "1.3.6.1.5.5.7.3.1"),
            _ => other.Issue("b", "nodes.example"),
        };
        using ExpectedLine here = new(reason);
        using ExpectedLine there =
            new(defect == "server only" ? "rejected this node: your certificate" : "the peer's certificate");
        await using TestNode listener = await OpenAsync(1, authority.Issue("a", "nodes.example"), here.Loggers);
        await using TestNode dialler =
            await TestNode.OpenAsync(new UnprovenTcp(), 2, logs: there.Loggers, security: bad);

        await dialler.SendAsync(listener, TestNode.Frame(1));
        await dialler.NextSignalAsync(PeerSignal.Rejected);

        await here.WrittenAsync(listener.Cancel);
        await there.WrittenAsync(listener.Cancel);
        Assert.That(listener.Counters.FailedFor(TransportFailureReason.NotTrusted), Is.EqualTo(1));
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task Key_and_certificate_should_refuse_each_other_with_the_remedy(bool isKeyDialled)
    {
        using TestAuthority authority = new();
        using ExpectedLine atKey =
            new("authority', but this node uses a cluster key. Use either a cluster key on all nodes, or");
        using ExpectedLine atCertificate =
            new(", but this node uses certificates. Use either a cluster key on all nodes, or");
        await using TestNode keyed =
            await OpenAsync(1, ClusterSecurity.FromKey(ClusterSecurity.CreateKey()), atKey.Loggers);
        await using TestNode certified =
            await OpenAsync(2, authority.Issue("a", "nodes.example"), atCertificate.Loggers);

        (TestNode dialler, TestNode listener) = isKeyDialled ? (certified, keyed) : (keyed, certified);
        await dialler.SendAsync(listener, TestNode.Frame(1));

        await atKey.WrittenAsync(keyed.Cancel);
        await atCertificate.WrittenAsync(keyed.Cancel);
    }

    [Test]
    public async Task Large_certificate_should_connect()
    {
        using TestAuthority authority = new();
        await using TestNode one = await OpenAsync(1, authority.Issue("a", "nodes.example", padding: 20_000));
        await using TestNode other = await OpenAsync(2, authority.Issue("b", "nodes.example", padding: 20_000));

        await one.SendAsync(other, TestNode.Frame(7));

        Assert.That(TestNode.Number(await other.NextFrameAsync()), Is.EqualTo(7));
    }

    /// <summary>Nobody may make a node read more before it is known who sends it.</summary>
    [Test]
    public async Task Endless_certificate_should_be_refused_before_it_is_read()
    {
        using TestAuthority authority = new();
        using ExpectedLine line = new("without completing authentication");
        await using TestNode node = await OpenAsync(1, authority.Issue("a", "nodes.example"), line.Loggers);
        authority.Issue("b", "nodes.example", padding: 60_000);
        using X509Certificate2 certificate = CertificateFiles.MakeUsable(
            X509Certificate2.CreateFromPemFile(authority.PathOf("b.pem"), authority.PathOf("b.key")));
        using TcpClient client = new();
        await client.ConnectAsync(node.Address.Host, node.Address.Port, node.Cancel);
        await using SslStream tls = new(client.GetStream(), false, (_, shown, _, _) => shown is not null);
        SslClientAuthenticationOptions options = new()
        {
            TargetHost = "node",
            ClientCertificateContext = SslStreamCertificateContext.Create(certificate, null, offline: true),
        };

        await tls.AuthenticateAsClientAsync(options, node.Cancel)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        await line.WrittenAsync(node.Cancel);
        Assert.That(node.Counters.FailedFor(TransportFailureReason.TooLarge), Is.EqualTo(1));
    }

    [Test]
    public void Own_certificate_that_peers_would_not_read_should_stop_the_start()
    {
        using TestAuthority authority = new();
        ClusterSecurity large = authority.Issue("a", "nodes.example", padding: 30_000);

        Assert.That(
            async () => await OpenAsync(1, large),
            Throws.InstanceOf<NodeOptionsException>().With.Message.Contains("a.pem").And.Message.Contains("bytes"));
    }

    /// <summary>The clock of the dialling node is a week off, so it uses a certificate that is not valid
    /// here.</summary>
    [TestCase(-7)]
    [TestCase(7)]
    public async Task Certificate_that_is_not_valid_now_should_be_refused_with_both_times(int days)
    {
        using TestAuthority authority = new();
        const string early = "the peer's certificate is not valid before";
        const string late = "the peer's certificate expired at";
        using ExpectedLine here = new(days > 0 ? early : late);
        using ExpectedLine there = new(days > 0 ? late : early);
        TimeSpan shift = TimeSpan.FromDays(days);
        await using TestNode listener = await OpenAsync(1, authority.Issue("a", "nodes.example"), here.Loggers);
        await using TestNode dialler = await TestNode.OpenAsync(
            TcpTransportFactory.Instance,
            2,
            logs: there.Loggers,
            time: new FakeTimeProvider(DateTimeOffset.UtcNow + shift),
            security: authority.Issue(
                "b", "nodes.example", shift - TimeSpan.FromDays(1), shift + TimeSpan.FromDays(1)));

        await dialler.SendAsync(listener, TestNode.Frame(1));

        await here.WrittenAsync(listener.Cancel);
        await there.WrittenAsync(listener.Cancel);
        Assert.That(here.Loggers.Warnings, Has.One.Contains("Check the clocks of both nodes"));
    }

    /// <summary>The certificate of the node that listens ends while it runs: its peers see this first.</summary>
    [Test]
    public async Task Certificate_that_expires_should_be_announced_and_then_explained_on_both_sides()
    {
        using TestAuthority authority = new();
        using ExpectedLine here = new("the peer rejected this node: your certificate expired at");
        using ExpectedLine there = new("the peer's certificate expired at");
        ClusterSecurity brief = authority.Issue("a", "nodes.example", TimeSpan.FromDays(-20), TimeSpan.FromDays(3));
        FakeTimeProvider time = new(DateTimeOffset.UtcNow + TimeSpan.FromDays(4));
        await using TestNode listener = await OpenAsync(1, brief, here.Loggers);
        await using TestNode dialler = await TestNode.OpenAsync(
            TcpTransportFactory.Instance,
            2,
            time: time,
            logs: there.Loggers,
            security: authority.Issue("b", "nodes.example", to: TimeSpan.FromDays(5)));

        await dialler.SendAsync(listener, TestNode.Frame(1));

        await there.WrittenAsync(listener.Cancel);
        await here.WrittenAsync(listener.Cancel);
        Assert.That(here.Loggers.Warnings, Has.One.Contains("a.pem is valid only until"));
    }

    [Test]
    public void Own_certificate_that_has_expired_should_stop_the_start()
    {
        using TestAuthority authority = new();
        ClusterSecurity expired =
            authority.Issue("a", "nodes.example", TimeSpan.FromDays(-1), TimeSpan.FromMinutes(-1));

        Assert.That(
            async () => await OpenAsync(1, expired),
            Throws.InstanceOf<NodeOptionsException>().With.Message.Contains("a.pem expired at"));
    }

    /// <summary>A peer with another identity is another member, and so is one without any.</summary>
    [Test]
    public void Node_id_should_belong_to_one_identity()
    {
        PeerIdentities identities = new();
        NodeId id = new(1, 1);
        PeerProof one = new() { KeyId = "CN=Example", Identity = "O=Acme, one.example" };

        Assert.That(identities.Check(id, one), Is.Null);
        Assert.That(identities.Check(id, one with { Identity = "O=Acme, other.example" }), Does.Contain("belongs to"));
        Assert.That(identities.Check(id, PeerProof.None), Does.Contain("now connects without one"));
        Assert.That(identities.Check(id, one), Is.Null);
    }

    /// <summary>The connection without encryption may still be open, and may be of another node that uses the
    /// id.</summary>
    [Test]
    public void Node_should_have_no_proven_name_after_a_connection_without_encryption()
    {
        PeerIdentities identities = new();
        PeerProof proof = new() { Identity = "CN=billing", Name = "billing" };

        identities.Check(new NodeId(1, 1), proof);
        identities.Check(new NodeId(2, 2), PeerProof.None);
        identities.Check(new NodeId(2, 2), proof);
        identities.Check(new NodeId(2, 2), proof);

        Assert.That(identities.NameOf(new NodeId(1, 1)), Is.EqualTo("billing"));
        Assert.That(identities.NameOf(new NodeId(2, 2)), Is.Null);
    }

    [Test]
    public void Missing_file_should_stop_the_start_with_its_name()
    {
        using TestAuthority authority = new();
        ClusterSecurity security = authority.Issue("a", "nodes.example");
        File.Delete(authority.PathOf("a.key"));

        Assert.That(
            async () => await OpenAsync(1, security),
            Throws.InstanceOf<NodeOptionsException>().With.Message.Contains("a.key"));
    }

    private static Task<TestNode> OpenAsync(ulong id, ClusterSecurity security, FakeLoggers? logs = null) =>
        TestNode.OpenAsync(TcpTransportFactory.Instance, id, logs: logs, security: security);
}
