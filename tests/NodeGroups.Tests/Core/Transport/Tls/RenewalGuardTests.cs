using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>The checks of a renewal hold in odd states, too, and name the gravest cause.</summary>
internal sealed class RenewalGuardTests
{
    private const string Name = "nodes.example";

    [Test]
    public void Expired_authority_beside_a_valid_one_should_not_let_a_new_root_in()
    {
        using TestAuthority authority = new();
        using TestAuthority expired = new("Old", days: -1);
        using TestAuthority next = new("Next");
        authority.Trust(authority, expired);
        using TestStore node = new(authority.Issue("a", Name));

        next.Issue("a", Name);
        authority.Take("a", next);
        authority.Trust(next);

        Assert.That(node.Reload(), Is.False);
        Assert.That(node.Lines(1423).Single(), Does.Contain("this node does not currently trust"));
    }

    [TestCase("CN=b", "as a different member")]
    [TestCase("CN=a", "this node does not currently trust")]
    public void Refusal_should_name_the_member_before_the_authority_before_the_names(string subject, string cause)
    {
        using TestAuthority authority = new();
        using TestAuthority next = new("Next");
        using TestStore node = new(authority.Issue("a", Name));

        next.Issue("a", "other.example", subject: subject);
        authority.Take("a", next);
        authority.Trust(next);

        Assert.That(node.Reload(), Is.False);
        Assert.That(node.Lines(1423).Single(), Does.Contain(cause));
    }

    [Test]
    public void Refusal_should_ask_for_the_names_of_a_connected_peer_before_the_old_ones()
    {
        using TestAuthority authority = new();
        using TestStore node = new(authority.Issue("a", $"a.example {Name}"));

        authority.Issue("a", "other.example");

        Assert.That(node.Reload(new PeerProof { Names = [Name] }), Is.False);
        Assert.That(node.Lines(1423).Single(), Does.Contain($"none of the names '{Name}'"));
    }

    [Test]
    public void Second_look_at_the_files_should_not_start_during_the_first()
    {
        using TestAuthority authority = new();
        using TestStore node = new(authority.Issue("a", $"a.example {Name}"));
        Credentials before = node.Store.Current;
        authority.Issue("a", "a.example");

        node.Store.ReadAgain(LookMeanwhile());

        Assert.That(node.Store.Current, Is.SameAs(before));

        // A look that knows of no peer would take the new certificate.
        IEnumerable<PeerProof> LookMeanwhile()
        {
            node.Store.ReadAgain([]);
            yield return new PeerProof { Names = [Name] };
        }
    }
}
