using System.Text;
using NodeGroups.Storage;
using NodeGroups.Tests.Processes;
using NodeGroups.Values;
using static NodeGroups.Tests.Storage.StoreRig;

namespace NodeGroups.Tests.Storage;

/// <summary>The stored format, which every later version has to open.</summary>
/// <remarks>Never change or regenerate the folders in <c>Fixtures</c>. A new format gets a new one.</remarks>
internal sealed class FormatTests
{
    private const string Mark = """
        {"group":"all","map":"m","key":"k","stamp":"0000000000000001","writer":"00000000000000010000000000000002"}
        """;

    private static readonly string s_fixture =
        Path.Combine(AppContext.BaseDirectory, "Capabilities/Values/Storage/Fixtures/version-1");

    [Test]
    public async Task Folder_of_version_1_should_open()
    {
        using TemporaryFolder folder = new();
        Array.ForEach(Directory.GetFiles(s_fixture), file => File.Copy(file, folder.Path(Path.GetFileName(file))));

        // The second start reads what the first has made of the fixture's interrupted switch.
        for (int start = 0; start < 2; start++)
        {
            await using MemoryCluster cluster = new();
            Node node = await cluster.StartAsync("node", options => options.DataFolder = folder.Path(string.Empty));
            IGroup orders = await node.JoinAsync("orders");
            ISharedValues<Limit> limits = await node.All.GetValuesAsync(ValueMap.Create<Limit>("limits"));
            ISharedValues<string> texts = await node.All.GetValuesAsync(ValueMap.Create<string>("texts"));
            ISharedValues<int> prices = await orders.GetValuesAsync(ValueMap.Create<int>("prices"));

            Assert.That(limits.Entries, Is.EquivalentTo(new Dictionary<string, Limit> { ["eu"] = new(100) }));
            Assert.That(texts.Entries["größe \"😀\"\\\n"], Is.EqualTo("Zürich"));
            Assert.That(prices.Entries["tea"], Is.EqualTo(3));
            Assert.That(node.Values.All.Copy.PrunedStamp, Is.EqualTo(0x01a35ec400000000));
            Assert.That(folder.Path("aside"), Does.Not.Exist);
        }
    }

    /// <summary>The released libraries have written these fixtures.</summary>
    [TestCase("0.1.1443", "", "1")]
    [TestCase("0.1.1752", " 88a0dd38697751bc 01a2c5ebd3f60000", "[23]")] // Ending that era may take a revision.
    [TestCase("0.1.2109", " 0d03ea1d872fbe89 01a2d12c619e0000", "[23]")]
    [TestCase("0.1.2338", " 739c69256a1c31e3 01a2d957929b0000", "[23]")]
    [TestCase("0.1.2487", " 779d3db7513b1738 01a2ded40dcc0000", "[23]")]
    [TestCase("0.1.2562", " 6d0db4f746b83bf0 01a2e121050e0000", "[23]")]
    [TestCase("0.1.2848", " 3d83e16cc6306d72 01a2e7795a250000", "[23]")]
    [TestCase("0.1.3024", " d74ab9ec922f05fa 01a2fab59a7c0000", "[23]")]
    public async Task Folder_of_a_release_should_open_whole_and_only_gain_lines(
        string release, string storedEra, string revision)
    {
        using TemporaryFolder folder = new();
        string fixture = Path.Combine(s_fixture, "..", release);
        Array.ForEach(Directory.GetFiles(fixture), file => File.Copy(file, folder.Path(Path.GetFileName(file))));
        await using (MemoryCluster cluster = new())
        {
            Node node = await cluster.StartAsync("node", options => options.DataFolder = folder.Path(string.Empty));
            IGroup orders = await node.JoinAsync("orders");
            ISharedValues<Limit> limits = await node.All.GetValuesAsync(ValueMap.Create<Limit>("limits"));
            ISharedValues<string> texts = await orders.GetValuesAsync(ValueMap.Create<string>("texts"));

            Assert.That(limits.Entries, Is.EquivalentTo(new Dictionary<string, Limit> { ["eu"] = new(100) }));
            Assert.That(texts.Entries["größe \"😀\""], Is.EqualTo("Zürich"));
            await limits.SetAsync("new", new Limit(1));
        }

        string eras = "[0-9a-f]{16} f{16}" + storedEra;

        Assert.That(
            await File.ReadAllTextAsync(folder.Path("values-a")),
            Does.StartWith(await File.ReadAllTextAsync(Path.Combine(fixture, "values-a")))
                .And.Match($$"""{"group":"all","lineage":"{{eras}}","revision":"0{15}{{revision}}"}"""));
    }

    [Test]
    public void Lines_should_be_written_as_in_the_fixture()
    {
        byte[] file = File.ReadAllBytes(Path.Combine(s_fixture, "values-a"));
        using MemoryStream written = new();
        LineWriter.Write(written, HeaderLine.Of("default"));
        foreach (string line in Encoding.UTF8.GetString(file).TrimEnd().Split('\n').Skip(1))
        {
            LineWriter.Write(written, LineParser.Parse(Encoding.UTF8.GetBytes(line))!);
        }

        Assert.That(written.ToArray(), Is.EqualTo(file));
    }

    [TestCase("\0\r\n\"\\\u007f\u2028😀", null)]
    [TestCase("", """{ "a" : [1, {"key":"}"}] ,"format":"x","forgotten":1,  "a":null }""")]
    [TestCase(null, """{"\u00e4":1,"a long name with half of a pair \ud800":2}""")]
    public void Entry_should_keep_every_byte(string? value, string? later)
    {
        ValueEntry entry = Entry("\0\n\"\\ü", ulong.MaxValue, value, later);
        using MemoryStream line = new();
        LineWriter.Write(line, new EntryLine("orders", entry));

        Assert.That((LineParser.Parse(line.ToArray().AsSpan(..^1)) as EntryLine)?.Entry.Hash, Is.EqualTo(entry.Hash));
        Assert.That(line.Length, Is.EqualTo(LineWriter.SizeOf("orders", entry)));
    }

    [TestCase("\"all\"", "\"no name\"")]
    [TestCase("\"m\"", "\"nodegroups.tags\"")]
    [TestCase("\"k\"", "\"\\ud800\"")]
    [TestCase("\"k\"", "\"k\",\"key\":\"l\"")]
    [TestCase("\"k\"", "\"k\",\"value\":null")]
    [TestCase("\"k\"", "\"k\"}{\"a\":1")]
    [TestCase("\"0000000000000001\"", "\"1\"")]
    [TestCase("\"writer\"", "\"author\"")]
    public void Entry_that_breaks_a_rule_should_count_as_damaged(string right, string wrong)
    {
        Assert.That(LineParser.Parse(Line(Mark).AsSpan(..^1)), Is.TypeOf<EntryLine>());
        Assert.That(LineParser.Parse(Line(Mark.Replace(right, wrong, StringComparison.Ordinal)).AsSpan(..^1)), Is.Null);
    }

    [Test]
    public async Task Additions_of_later_versions_should_survive_a_switch()
    {
        byte[][] lines =
        [
            Line("""{"format":"nodegroups-values","version":1,"cluster":"default","later":1}"""),
            Line("""{"group":"all","forgotten":"0000000000000001","later":2}"""),
            Line("""{"group":"all","later":3}"""),
        ];
        StoreRig rig = new();
        rig.Disk.Files["values-a"] = rig.Disk.Files["values-b"] = [.. lines.SelectMany(static line => line)];
        await rig.ReadAsync();

        Assert.That(lines.Select(line => rig.Disk.Values.AsSpan().Count(line)), Is.EqualTo((int[])[2, 1, 1]));
        Assert.That(rig.Events, Is.Empty);
    }

    internal sealed record Limit(int Max);
}
