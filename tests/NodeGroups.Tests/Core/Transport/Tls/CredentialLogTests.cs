using System.Runtime.Versioning;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>What a node logs about its keys and certificates, and how often.</summary>
internal sealed class CredentialLogTests
{
    private const string Name = "nodes.example";
    private const int InUse = 1422;
    private const int ReadByAll = 1424;
    private const int Ends = 1426;
    private const int Repaired = 1427;
    private const int ByChance = 1440;

    [Test]
    [Platform("Linux,MacOsX")]
    [UnsupportedOSPlatform("windows")]
    public void Private_key_that_all_can_read_should_be_reported_at_the_start_or_with_its_renewal([Values] bool atStart)
    {
        const UnixFileMode exposed = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.OtherRead;
        using TestAuthority authority = new();
        ClusterSecurity security = authority.Issue("a", Name);
        string key = authority.PathOf("a.key");
        File.SetUnixFileMode(key, atStart ? exposed : exposed & ~UnixFileMode.OtherRead);
        using TestStore node = new(security);
        Assert.That(node.Lines(ReadByAll).Count(), Is.EqualTo(atStart ? 1 : 0));

        authority.Issue("a", Name);
        File.SetUnixFileMode(key, exposed);
        node.Reload();

        Assert.That(node.Lines(ReadByAll).ToArray(), Has.Length.EqualTo(1).And.All.Contains(key));
    }

    [Test]
    public void Use_should_be_logged_only_for_files_that_are_new_and_valid()
    {
        using TestAuthority authority = new();
        using TestStore node = new(authority.Issue("a", Name));

        node.Reload();
        authority.Issue("a", Name);
        node.Reload();
        authority.Issue("a", "other.example");
        node.Reload();

        Assert.That(node.Lines(InUse).Count(), Is.EqualTo(2));
    }

    [Test]
    public void Accepted_authorities_should_be_logged_with_that_of_the_own_chain_first()
    {
        using TestAuthority root = new("Root");
        using TestAuthority other = new("Other");
        using TestAuthority issuing = new("Issuing", root);
        ClusterSecurity security = issuing.Issue("a", Name);
        issuing.Append("a", issuing);
        issuing.Trust(other, root);

        using TestStore node = new(security);

        Assert.That(
            node.Lines(InUse).Single(), Does.EndWith("Peers must present a certificate from CN=Root or CN=Other."));
    }

    [Test]
    public void File_that_is_back_unchanged_should_be_reported_once_as_usable()
    {
        using TestAuthority authority = new();
        using TestStore node = new(authority.Issue("a", Name));
        File.Move(authority.PathOf("a.key"), authority.PathOf("away"));
        node.Reload();

        File.Move(authority.PathOf("away"), authority.PathOf("a.key"));
        node.Reload();
        node.Reload();

        Assert.That(node.Lines(Repaired).Count(), Is.EqualTo(1));
    }

    [TestCase(8, 2)]
    [TestCase(90, 7)]
    public void End_should_be_announced_daily_in_the_last_quarter_or_week(int days, int daysAhead)
    {
        using TestAuthority authority = new(days: 100);
        using TestStore node = new(authority.Issue("a", Name, TimeSpan.FromDays(-1), TimeSpan.FromDays(days - 1)));
        List<int> warnings = [];

        foreach (int hours in (int[])[((days - 1 - daysAhead) * 24) - 1, 2, 23, 2])
        {
            node.Advance(TimeSpan.FromHours(hours));
            node.Reload();
            warnings.Add(node.Lines(Ends).Count());
        }

        Assert.That(string.Join(' ', warnings), Is.EqualTo("0 1 1 2"));
    }

    [Test]
    public void Peers_admitted_by_chance_should_be_named_once_each_and_eight_at_most()
    {
        using TestAuthority authority = new();
        using TestStore node = new(authority.Issue("a", "localhost"));

        foreach (string name in Enumerable.Range(0, 20).Select(static index => $"peer{index / 2}"))
        {
            node.Store.WarnOfGenericName(
                new PeerProof { Identity = name, Names = [name], SharesOnlyGenericName = true });
        }

        Assert.That(node.Lines(ByChance).ToArray(), Has.Length.EqualTo(8).And.Unique);
    }
}
