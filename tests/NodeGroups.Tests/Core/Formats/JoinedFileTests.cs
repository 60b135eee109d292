using System.Security.Cryptography;
using System.Text;
using NodeGroups.Tests.Processes;
using NodeGroups.Transport;

namespace NodeGroups.Tests;

/// <summary>Key files and seeds files as people join and save them. {0} and {1} stand for two entries.</summary>
internal sealed class JoinedFileTests
{
    private const string CreateKeyAdvice = nameof(ClusterSecurity.CreateKey);

    private static readonly string[] s_keys = [KeyOf(1), KeyOf(2)];

    private static readonly string[] s_joined =
    [
        "# old\r{0} # first\r{1}\r",
        "{0} # first\u2028{1}",
        "\ufeff{0}\r\n\ufeff{1}\r\n",
        "\ufeff{0} # first\ufeff{1}",
        "{0}{1}",
        "{0}# second\n{1}",
        "{0}\r\n{1}\r\n\u001a",
        "{0}, {1}\n# {0}\n#{1}",
    ];

    private static readonly Encoding[] s_encodings = [new UTF8Encoding(false), Encoding.UTF8, Encoding.Unicode];

    [Test]
    public async Task Joined_file_should_be_read_whole(
        [Range(0, 7)] int form, [ValueSource(nameof(s_encodings))] Encoding encoding)
    {
        string[] seeds = ["10.0.0.5:7400", "10.0.0.6:7400"];

        Assert.That(ReadKeys(Save(s_keys)), Is.EqualTo(s_keys));
        Assert.That(await ReadSeedsAsync(Save(seeds)), Is.EqualTo(seeds));

        byte[] Save(string[] entries) => [.. encoding.Preamble, .. encoding.GetBytes(Fill(s_joined[form], entries))];
    }

    [TestCase("a:7400", "orders-1:7401")]
    [TestCase("[::1]:7400", "[::2]:7401")]
    [TestCase("a:7400", "1a:7400")]
    public async Task Seed_nodes_without_a_line_end_between_them_should_be_read(string first, string second) =>
        Assert.That(await ReadSeedsAsync(Encoding.UTF8.GetBytes(first + second)), Is.EqualTo([first, second]));

    [TestCase("a:1\n10.0.0.5:740010.0.0.6:7401",
        "line 2: '10.0.0.5:740010.0.0.6:7401' is not a valid address. Use host:port")]
    [TestCase("a:1\r# rack10.0.0.6:7400", "line 2: an address directly follows a comment on the same line")]
    [TestCase("\u001b[31m", "line 1: '\ufffd[31m' is not a valid address. Use host:port")]
    [TestCase("{0}", "line 1: this is a cluster key, not")]
    public void Unclear_seeds_file_should_be_refused_with_its_line(string text, string problem) => Assert.That(
        () => ReadSeedsAsync(Encoding.UTF8.GetBytes(Fill(text, s_keys))),
        Throws.TypeOf<InvalidDataException>().With.Message.Contains(problem));

    [Test]
    public void Address_joined_to_a_comment_should_be_refused_whatever_the_comment_ends_with(
        [Values("# first rack.", "# rack?", "# ---", "#10.0.0.5:7400", "# b:7400")] string comment,
        [Values("10.0.0.6:7400", "[::2]:7400")] string address) => Assert.That(
        () => ReadSeedsAsync(Encoding.UTF8.GetBytes($"a:1\n{comment}{address}")),
        Throws.TypeOf<InvalidDataException>().With.Message.Contains("line 2: an address directly follows a comment"));

    [Test]
    public async Task Address_kept_in_a_comment_should_not_count(
        [Values("#", "##", "# ", "# old:", "# seed=", "# (", "# a,", "# tcp://", "# me@")] string start,
        [Values("110.0.0.6:7400", "[::2]:7400")] string address) =>
        Assert.That(await ReadSeedsAsync(Encoding.UTF8.GetBytes($"a:1\n{start}{address}")), Is.EqualTo(["a:1"]));

    [TestCase("\"{0}\"", "line 1: The cluster key is enclosed in quotes")]
    [TestCase("{0}\r'{1}'", "line 2: The cluster key is enclosed in quotes")]
    [TestCase("NODEGROUPS_KEY={0}", "line 1: The cluster key is preceded by other text")]
    [TestCase("# secret\nbmdrZXkxX0FBQUFBQUFB", "line 2: The cluster key is base64-encoded")]
    [TestCase("Building...\n{0}", "line 1: Found text that is not a cluster key")]
    [TestCase("The build failed.", "line 1: Found text that is not a cluster key")]
    [TestCase("{0}\n{1}x", "line 2: The cluster key has 56 characters")]
    [TestCase("{0} # first{1}", "line 1: A comment ends in what looks like a cluster key")]
    [TestCase("#{0}{1}", "line 1: A comment ends in what looks like a cluster key")]
    public void Wrong_key_file_should_be_refused_with_line_and_cause(string text, string problem) => Assert.That(
        () => ReadKeys(Encoding.UTF8.GetBytes(Fill(text, s_keys))),
        Throws.TypeOf<FormatException>().With.Message.StartsWith($"keys: {problem}")
            .And.Message.Not.Contains(CreateKeyAdvice).And.Message.Not.Contains(s_keys[0]));

    [Test]
    public void Key_file_without_any_key_should_be_refused_with_the_advice_to_create_one() => Assert.That(
        () => ReadKeys("password"u8.ToArray()),
        Throws.TypeOf<FormatException>().With.Message.Contains(CreateKeyAdvice));

    [Test]
    public void Key_joined_to_a_key_in_a_comment_should_be_refused_whatever_that_key_ends_with()
    {
        string[] endings = [.. Enumerable.Range(0, 2000).Select(KeyOf).DistinctBy(key => key[^1])];

        Assert.That(endings, Has.Length.EqualTo(64));
        foreach (string old in endings)
        {
            Assert.That(
                () => ReadKeys(Encoding.UTF8.GetBytes($"{s_keys[0]}\n#{old}{s_keys[1]}")),
                Throws.TypeOf<FormatException>()
                    .With.Message.Contains("line 2: A comment ends in what looks like"), old);
        }
    }

    [Test]
    public void Key_joined_to_the_last_sign_of_a_comment_should_be_refused(
        [Values("?", "]", "*", "/", "---", "%", ">")] string end) => Assert.That(
        () => ReadKeys(Encoding.UTF8.GetBytes($"{s_keys[0]} # first{end}{s_keys[1]}")),
        Throws.TypeOf<FormatException>().With.Message.Contains("line 1: A comment ends in what looks like"));

    [Test]
    public void Key_kept_in_a_comment_should_not_count(
        [Values("#", "##", "# ", "#\t", "# old:", "#NODEGROUPS_KEY=", "# was (", "# [", "# <", "# '", "# a,")]
        string start) =>
        Assert.That(ReadKeys(Encoding.UTF8.GetBytes($"{s_keys[0]}\n{start}{s_keys[1]}")), Is.EqualTo(s_keys[..1]));

    [TestCase("utf-8", "{0}\n", "utf-16", "{1}\r\n", "not valid UTF-8")]
    [TestCase("utf-8", "{0}\r", "utf-16", "\ufeff{1}\r\n", "not valid UTF-8")]
    [TestCase("utf-8", "{0}\n# next", "utf-16", "{1}\r\n", "not valid UTF-8")]
    [TestCase("utf-16", "\ufeff{0}\r\n", "utf-8", "{1}\n", "line 2: ")]
    [TestCase("utf-16", "{0}\r\n", "utf-16", "{1}\r\n", "not valid UTF-8")]
    [TestCase("utf-16BE", "# ours\r\n{0}\r\n", "utf-16BE", "{1}\r\n", "not valid UTF-8")]
    [TestCase("utf-8", "{0}\n", "latin1", "# Müller\n{1}\n", "not valid UTF-8")]
    [TestCase("utf-8", "\ufeff{0}\n", "latin1", "# Müller\n{1}\n", "not valid UTF-8")]
    public void Mixed_or_unmarked_encodings_should_be_refused_with_the_file(
        string first, string start, string second, string end, string problem)
    {
        Assert.That(
            () => ReadKeys(Save(s_keys)),
            Throws.Exception.With.Message.Match(@"keys\b").And.Message.Contains(problem)
                .And.Message.Not.Contains(CreateKeyAdvice));
        Assert.That(
            () => ReadSeedsAsync(Save(["10.0.0.5:7400", "10.0.0.6:7400"])),
            Throws.TypeOf<InvalidDataException>().With.Message.Match(@"seeds\b").And.Message.Contains(problem));

        byte[] Save(string[] entries) =>
        [
            .. Encoding.GetEncoding(first).GetBytes(Fill(start, entries)),
            .. Encoding.GetEncoding(second).GetBytes(Fill(end, entries)),
        ];
    }

    private static string KeyOf(int number) =>
        ClusterKey.Format(SHA256.HashData([(byte)number, (byte)(number >> 8)]));

    private static string Fill(string text, string[] entries) => text
        .Replace("{0}", entries[0], StringComparison.Ordinal).Replace("{1}", entries[1], StringComparison.Ordinal);

    private static string[] ReadKeys(byte[] bytes)
    {
        using TemporaryFolder folder = new();
        File.WriteAllBytes(folder.Path("keys"), bytes);
        string text = CredentialReader.Read(new KeyFileSource(folder.Path("keys")));
        return [.. ClusterKey.ParseFile("keys", text).Select(key => ClusterKey.Format(key.Secret))];
    }

    private static async Task<string[]> ReadSeedsAsync(byte[] bytes)
    {
        using TemporaryFolder folder = new();
        await File.WriteAllBytesAsync(folder.Path("seeds"), bytes);
        return [.. (await SeedSource.File(folder.Path("seeds")).FindAsync(default)).Select(seed => $"{seed}")];
    }
}
