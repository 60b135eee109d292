using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>Which new certificates a running node takes.</summary>
internal sealed class RenewalTests
{
    [TestCase("CN=a", "x.example", "CN=a", "x.example x.example.local")]
    [TestCase("CN=a", "x.example y.example", "CN=a, O=New", "y.example")]
    [TestCase("O=SPIRE", "spiffe://example/a", "O=Other", "x.example spiffe://example/a")]
    [TestCase("", "x.example y.example", "", "Y.example x.example")]
    public void Renewal_of_the_same_member_should_be_used(string subject, string names, string next, string nextNames)
    {
        using TestAuthority authority = new();
        using TestStore node = new(authority.Issue("a", names, subject: subject));

        authority.Issue("a", nextNames, subject: next);

        Assert.That(node.Reload(), Is.True, string.Concat(node.Lines(1423)));
    }

    [TestCase("CN=a", "x.example", "CN=b", "x.example", "as a different member")]
    [TestCase("CN=a", "x.example", "O=a", "x.example", "as a different member")]
    [TestCase("O=SPIRE", "x.example spiffe://example/a", "O=SPIRE", "x.example spiffe://example/A",
        "a different member")]
    [TestCase("", "x.example a.example", "", "x.example b.example", "as a different member")]
    [TestCase("OU=a", "x.example", "OU=b", "x.example", "as a different member")]
    [TestCase("CN=a", "x.example", "CN=a", "y.example", "none of the names 'x.example'")]
    [TestCase("CN=a", "x.example", "CN=a", "*.example", "none of the names 'x.example'")]
    [TestCase("CN=a", "*.example", "CN=a", "x.example", "none of the names '*.example'")]
    public void Renewal_that_peers_would_refuse_should_wait_for_a_restart(
        string subject, string names, string next, string nextNames, string cause)
    {
        using TestAuthority authority = new();
        using TestStore node = new(authority.Issue("a", names, subject: subject));

        using TestStore restarted = new(authority.Issue("a", nextNames, subject: next));

        Assert.That(node.Reload(), Is.False);
        Assert.That(
            node.Lines(1423).Single(),
            Does.Contain("a.pem, line 1").And.Contain(cause).And.Contain("restart the node"));
    }

    [Test]
    public void Renewal_should_keep_the_name_that_connected_peers_have()
    {
        using TestAuthority authority = new();
        using TestStore node = new(authority.Issue("a", "a.example old.example"));

        authority.Issue("a", "a.example new.example");

        Assert.That(node.Reload(new PeerProof { Names = ["b.example", "old.example"] }), Is.False);
        Assert.That(node.Reload(new PeerProof { Names = ["old.example", "new.example"] }, PeerProof.None), Is.True);
        Assert.That(node.Lines(1427).Count(), Is.EqualTo(1));
    }

    [TestCase("*.example", "b.example", true)]
    [TestCase("*.example", "a.other", false)]
    [TestCase("peer.other", "a.example more.example", true)]
    [TestCase("peer.other", "more.example", false)]
    public void Renewal_should_keep_a_name_that_peers_list(string peerName, string names, bool isUsed)
    {
        using TestAuthority authority = new();
        ClusterSecurity security = authority.Issue("a", "a.example");
        security.PeerNames.Add(peerName);
        using TestStore node = new(security);

        authority.Issue("a", names);

        Assert.That(node.Reload(), Is.EqualTo(isUsed));
    }

    [TestCase(true)]
    [TestCase(false)]
    public void Certificate_and_authority_of_a_new_root_should_not_be_taken_in_one_step(bool keepsOld)
    {
        using TestAuthority authority = new();
        using TestAuthority next = new("Next");
        using TestStore node = new(authority.Issue("a", "x.example"));

        next.Issue("a", "x.example");
        authority.Take("a", next);
        authority.Trust(keepsOld ? [authority, next] : [next]);

        Assert.That(node.Reload(), Is.False);
        Assert.That(node.Lines(1423).Single(), Does.Contain("'CN=Next', which this node does not currently trust"));
    }

    [Test]
    public void Authority_that_has_expired_should_be_named_and_be_replaced_in_one_step()
    {
        using TestAuthority authority = new(days: 1);
        using TestAuthority next = new("Next");
        using TestStore node = new(authority.Issue("a", "x.example", to: TimeSpan.FromDays(9)));
        node.Advance(TimeSpan.FromDays(2));
        string? problem = node.Store.Problem;

        next.Issue("a", "x.example", to: TimeSpan.FromDays(9));
        authority.Take("a", next);
        authority.Trust(next);

        Assert.That(problem, Does.Contain("authority.pem, line 1").And.Contain("expired at"));
        Assert.That(node.Reload(), Is.True);
        Assert.That(node.Store.Problem, Is.Null);
    }

    [Test]
    public void Certificate_of_another_intermediate_should_be_used()
    {
        using TestAuthority root = new();
        using TestAuthority issuing = new("Issuing", root);
        using TestStore node = new(root.Issue("a", "x.example"));

        issuing.Issue("a", "x.example");
        root.Take("a", issuing);
        root.Append("a", issuing);

        Assert.That(node.Reload(), Is.True);
    }
}
