using System.Security.Cryptography.X509Certificates;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>What a node concludes from the certificates that a peer shows, and what it advises.</summary>
internal sealed class PeerJudgementTests
{
    private const string Name = "nodes.example";

    [Test]
    public void Chain_that_was_never_built_should_prove_nothing()
    {
        using TestAuthority authority = new();
        using TestAuthority unknown = new("Unknown");
        using TestStore node = new(authority.Issue("a", Name));
        unknown.Issue("b", Name);

        Assert.That(Judge(node, unknown).Refusal?.Message, Does.Contain("failed validation (PartialChain)"));
    }

    [Test]
    public void Root_that_a_peer_brings_should_be_refused_as_untrusted()
    {
        using TestAuthority authority = new();
        using TestAuthority unknown = new("Unknown");
        using TestStore node = new(authority.Issue("a", Name));
        unknown.Issue("b", Name);

        Assert.That(Judge(node, unknown, unknown).Refusal?.Message, Does.Contain("failed validation (UntrustedRoot)"));
    }

    [Test]
    [Platform("Linux")]
    public void Newer_copy_of_an_expired_authority_should_not_hide_the_expiry()
    {
        using TestAuthority root = new();
        using TestAuthority other = new("Other");
        using TestAuthority expired = new("Issuing", root, days: -1);
        using TestAuthority anew = new("Issuing", root, keyOf: expired);
        other.Trust(other, expired);
        using TestStore node = new(other.Issue("a", Name));
        anew.Issue("b", Name);

        Assert.That(Judge(node, anew, anew).Refusal?.Message, Does.Contain("'CN=Issuing', which expired at"));
    }

    [Test]
    public void Intermediate_with_the_key_of_an_authority_and_another_name_should_be_followed()
    {
        using TestAuthority root = new();
        using TestAuthority renamed = new("Renamed", root, keyOf: root);
        using TestStore node = new(root.Issue("a", Name));
        renamed.Issue("b", Name);

        Assert.That(Judge(node, renamed, renamed).Refusal, Is.Null);
    }

    [Test]
    public void Connection_should_be_current_until_the_certificate_of_the_peer_ends()
    {
        using TestAuthority authority = new();
        using TestStore node = new(authority.Issue("a", Name, to: TimeSpan.FromDays(9)));
        authority.Issue("b", Name, to: TimeSpan.FromDays(1));

        PeerProof proof = Judge(node, authority);

        Assert.That(node.Store.Current.IsCurrent(proof, node.Store.Now.AddHours(23)), Is.True);
        Assert.That(node.Store.Current.IsCurrent(proof, node.Store.Now.AddHours(25)), Is.False);
    }

    [TestCase(true, "If it is a node, set NODEGROUPS_KEY there.")]
    [TestCase(false, "Give it a certificate from an authority that this node trusts.")]
    public void Peer_without_a_certificate_should_get_the_advice_that_fits_the_cluster(bool usesKey, string advice)
    {
        using TestAuthority authority = new();
        using TestStore node =
            new(usesKey ? ClusterSecurity.FromKey(ClusterSecurity.CreateKey()) : authority.Issue("a", Name));

        Assert.That(node.Store.Current.Validate(null, null, node.Store.Now).Refusal?.Message, Does.Contain(advice));
    }

    [TestCase(true, "Check the clocks of both nodes.")]
    [TestCase(false, "Check the clocks of both nodes, or renew the certificate.")]
    public void Renewal_should_be_advised_only_for_a_certificate_of_the_user(bool usesKey, string advice)
    {
        using TestAuthority authority = new();
        using TestStore node =
            new(usesKey ? ClusterSecurity.FromKey(ClusterSecurity.CreateKey()) : authority.Issue("a", Name));
        Credentials credentials = node.Store.Current;

        PeerProof proof = credentials.Validate(credentials.Own.TargetCertificate, null, node.Store.Now.AddDays(8));

        Assert.That(proof.Refusal?.Message, Does.Contain("expired at").And.Contain(advice));
    }

    [Test]
    public void Chain_that_is_out_of_date_should_be_refused_even_if_no_date_shows_why()
    {
        using TestAuthority authority = new();
        using TestStore node = new(authority.Issue("a", Name));
        Credentials credentials = node.Store.Current;
        using X509Chain chain = new() { ChainPolicy = credentials.CreatePolicy(node.Store.Now.AddDays(2)) };

        PeerProof proof = credentials.Validate(credentials.Own.TargetCertificate, chain, node.Store.Now);

        Assert.That(proof.Refusal?.Message, Does.Contain("the peer's certificate is not valid at the current time"));
    }

    [Test]
    public void Peer_that_is_listed_should_not_count_as_admitted_by_chance()
    {
        using TestAuthority authority = new();
        ClusterSecurity security = authority.Issue("a", "a.example");
        security.PeerNames.Add("*.example");
        using TestStore node = new(security);
        authority.Issue("b", "b.example");

        PeerProof proof = Judge(node, authority);

        Assert.That(proof.Refusal, Is.Null);
        Assert.That(proof.SharesOnlyGenericName, Is.False);
    }

    [TestCase(200, "")]
    [TestCase(201, "...")]
    public void Name_that_a_peer_chose_should_be_cut_after_200_characters(int length, string end) =>
        Assert.That(Credentials.Quote(new string('x', length)), Is.EqualTo($"'{new string('x', 200)}{end}'"));

    /// <summary>Judges the certificate "b" of an issuer, with a chain that is not built yet.</summary>
    private static PeerProof Judge(TestStore node, TestAuthority issuer, TestAuthority? shown = null)
    {
        using X509Certificate2 peer = X509CertificateLoader.LoadCertificateFromFile(issuer.PathOf("b.pem"));
        using X509Chain chain = new() { ChainPolicy = node.Store.Current.CreatePolicy(node.Store.Now) };
        chain.ChainPolicy.ExtraStore.ImportFromPem(shown?.Pem);
        return node.Store.Current.Validate(peer, chain, node.Store.Now);
    }
}
