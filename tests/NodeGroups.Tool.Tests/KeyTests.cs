namespace NodeGroups.Tool.Tests;

/// <summary>The commands about cluster keys.</summary>
public sealed class KeyTests
{
    private const string Known = "ngkey1_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh9jDc0p";
    private static readonly Dictionary<string, string> s_nothing = [];
    private string _file = string.Empty;

    [SetUp]
    public void CreateFile() => _file = Path.GetTempFileName();

    [TearDown]
    public void DeleteFile() => File.Delete(_file);

    [Test]
    public async Task Ids_in_a_file_should_be_those_that_nodes_report()
    {
        string other = ClusterSecurity.CreateKey();
        await File.WriteAllTextAsync(_file, $"# old\n{Known}\n{other}\n");
        await using ToolCluster cluster = await ToolCluster.StartAsync(
            1, options => options.Security = ClusterSecurity.FromKeyFile(_file));

        ToolRun ids = await ToolRun.OfAsync(s_nothing, "key", "show", _file);
        ToolRun json = await ToolRun.OfAsync(s_nothing, "key", "show", _file, "--json");
        ToolRun status = await ToolRun.OfAsync(cluster[0], "status", "--key-file", _file);
        ToolRun elsewhere = await ToolRun.OfAsync(s_nothing, "key", "show", _file, "--cluster", "test");

        using (Assert.EnterMultipleScope())
        {
            Assert.That(ids.ExitCode, Is.Zero, ids.Error);
            Assert.That(ids.Lines, Is.EqualTo(cluster[0].GetStatus().AcceptedKeys));
            Assert.That(ids.Lines[0], Is.EqualTo("844a81c7"));
            Assert.That(status.Lines[^1], Is.EqualTo($"Keys: 1 uses 844a81c7; 1 accepts {ids.Lines[1]}"));
            Assert.That(json.Json.Select(static line => line.GetProperty("keyId").GetString()), Is.EqualTo(ids.Lines));
            Assert.That(elsewhere.Lines, Has.Length.EqualTo(2).And.Not.Contain("844a81c7"));
        }
    }

    [TestCase("", "The cluster key is empty")]
    [TestCase("ngkey1_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh9jDc0q", "checksum")]
    [TestCase(null, "Could not find")]
    public async Task Bad_file_should_be_explained_without_its_content(string? content, string problem)
    {
        string file = content is null ? $"{_file}.missing" : _file;
        await File.WriteAllTextAsync(_file, content);

        ToolRun run = await ToolRun.OfAsync(s_nothing, "key", "show", file);

        Assert.That(run.ExitCode, Is.EqualTo(2));
        Assert.That(run.Error.Trim(), Does.Contain(file).And.Contain(problem).And.Not.Contain("AAEC"));
        Assert.That(run.Output, Is.Empty);
    }

    [TestCase("key", "Usage: nodegroups key new|show. Try nodegroups key --help.")]
    [TestCase("key show", "Usage: nodegroups key show FILE")]
    [TestCase("key new file", "Unexpected argument 'file'. Try nodegroups key new --help.")]
    public async Task Wrong_usage_should_show_the_right_one(string line, string usage)
    {
        ToolRun run = await ToolRun.OfAsync(s_nothing, line.Split(' '));

        Assert.That(run.ExitCode, Is.EqualTo(2));
        Assert.That(run.Error.Trim(), Is.EqualTo(usage));
    }
}
