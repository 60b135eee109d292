using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

internal sealed class ClusterKeyTests
{
    private static readonly string s_known = ClusterKey.Format([.. Enumerable.Range(0, 32).Select(i => (byte)i)]);

    /// <summary>Users store keys: the same text must mean the same key in every later version.</summary>
    [Test]
    public void Known_key_should_keep_its_text_and_id()
    {
        using KeyAuthority authority = new(ClusterKey.ParseAll(s_known).Single(), "default");
        using KeyAuthority other = new(ClusterKey.ParseAll(s_known).Single(), "other");

        Assert.That(s_known, Is.EqualTo("ngkey1_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh9jDc0p"));
        Assert.That(authority.KeyId, Is.EqualTo("844a81c7"));
        Assert.That(other.KeyId, Is.Not.EqualTo(authority.KeyId), "two clusters with one key stay apart");
    }

    [Test]
    public void Created_keys_should_be_valid_and_differ()
    {
        string[] keys = [.. Enumerable.Range(0, 100).Select(_ => ClusterSecurity.CreateKey())];

        Assert.That(keys, Is.Unique);
        Assert.That(ClusterKey.ParseAll(string.Join(", ", keys)), Has.Count.EqualTo(100));
    }

    [TestCase("", "empty")]
    [TestCase("correct horse battery staple", "not accepted")]
    [TestCase("ngkey2_AAEC", "Upgrade")]
    [TestCase("ngkey1_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh9jDc0", "54 characters instead of 55")]
    [TestCase("ngkey1_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh9jDc0q", "checksum")]
    [TestCase("ngkey1_BAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh9jDc0p", "checksum")]
    [TestCase("ngkey1_ÄAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh9jDc0p", "checksum")]
    public void Bad_key_should_be_refused_with_the_reason_and_without_the_key(string key, string reason)
    {
        ArgumentException refused = Assert.Throws<ArgumentException>(() => ClusterSecurity.FromKey(key))!;

        Assert.That(refused.Message, Does.Contain(reason));
        Assert.That(refused.ToString(), Does.Not.Contain("AAEC").And.Not.Contain("horse"));
    }

    [Test]
    public void Description_should_have_no_secret()
    {
        ClusterSecurity security = ClusterSecurity.FromKey(s_known);

        Assert.That(
            $"{security} {security.Source} {ClusterKey.ParseAll(s_known)[0]}",
            Is.EqualTo("a cluster key a cluster key cluster key"));
    }
}
