using System.Text;
using NodeGroups.Processes;

namespace NodeGroups.Tests.Processes;

/// <summary>A stand-alone host's configuration as people type it and editors save it.</summary>
internal sealed class HostConfigFileTests
{
    private const string Plain = """
        {
          "name": "alpha",
          "port": 7400,
          "joinTimeoutSeconds": 20,
          "allowRemoteStop": true,
          "startAction": "warm",
          "startArgument": "Größe 5",
          "seeds": ["10.0.0.5:7400"],
          "groups": ["orders", {"name": "stock", "strategy": "push", "fanout": "2"}]
        }
        """;

    private static readonly TestCaseData<string>[] s_texts =
    [
        Case("as it is", Plain),
        Case("comments", "// first\n" + Plain.Replace("\"port\"", "/* where */ \"port\"", StringComparison.Ordinal)),
        Case("trailing commas", Plain.Replace("\n}", ",\n}", StringComparison.Ordinal)
            .Replace("7400\"]", "7400\",]", StringComparison.Ordinal)
            .Replace("\"2\"}", "\"2\", /* two */ },", StringComparison.Ordinal)),
        Case("numbers as text", Plain.Replace("7400,", "\"7400\",", StringComparison.Ordinal)
            .Replace("20", "\"20\"", StringComparison.Ordinal)),
        Case("truth as text", Plain.Replace("true", "\"True\"", StringComparison.Ordinal)),
        Case("text as a number", Plain.Replace("\"2\"", "2", StringComparison.Ordinal)),
        Case("whole numbers with a fraction", Plain.Replace("7400,", "7400.0,", StringComparison.Ordinal)
            .Replace("20", "2e1", StringComparison.Ordinal)),
        Case("spaces around texts", Plain.Replace("10.0.0.5:7400", " 10.0.0.5:7400 ", StringComparison.Ordinal)
            .Replace("\"orders\"", "\"orders \"", StringComparison.Ordinal)
            .Replace("push", " push", StringComparison.Ordinal)
            .Replace("\"alpha\"", "\"alpha\", \"ip\": \" 127.0.0.1 \"", StringComparison.Ordinal)),
        Case("names in another case", Plain.Replace("\"port\"", "\"Port\"", StringComparison.Ordinal)
            .Replace("\"fanout\"", "\"Fanout\"", StringComparison.Ordinal)),
        Case("lines of Windows", Plain.ReplaceLineEndings("\r\n")),
    ];

    private static readonly TestCaseData<Encoding>[] s_encodings =
    [
        new(new UTF8Encoding(true)) { TestName = "UTF-8 with a mark" },
        new(new UnicodeEncoding()) { TestName = "UTF-16 with a mark" },
        new(new UnicodeEncoding(bigEndian: true, byteOrderMark: true)) { TestName = "big-endian UTF-16" },
        new(new UTF32Encoding()) { TestName = "UTF-32" },
    ];

    [TestCaseSource(nameof(s_texts))]
    public void Configuration_should_be_read_as_people_type_it(string text)
    {
        using TemporaryFolder folder = new();
        string file = folder.Write("node.json", text, executable: false);
        using (Assert.EnterMultipleScope())
        {
            Assert.That(Tell(file), Is.EqualTo(Tell(Plain)), "in a file");
            Assert.That(Tell(text), Is.EqualTo(Tell(Plain)), "as an argument");
        }
    }

    [TestCaseSource(nameof(s_encodings))]
    public void Configuration_should_be_read_in_the_encodings_of_editors(Encoding encoding)
    {
        using TemporaryFolder folder = new();
        string file = folder.Path("node.json");
        File.WriteAllText(file, Plain.ReplaceLineEndings("\r\n"), encoding);
        Assert.That(Tell(file), Is.EqualTo(Tell(Plain)));
    }

    [Test]
    public void Configuration_with_a_mark_should_be_read_as_an_argument() =>
        Assert.That(Tell($"\ufeff{Plain}"), Is.EqualTo(Tell(Plain)));

    [TestCase("iso-8859-1")]
    [TestCase("utf-16")]
    public void File_in_another_encoding_without_a_mark_should_be_refused_with_its_name(string encoding)
    {
        using TemporaryFolder folder = new();
        string file = folder.Path("node.json");
        File.WriteAllBytes(file, Encoding.GetEncoding(encoding).GetBytes("{\n  \"startArgument\": \"Größe\" }"));
        Assert.That(() => Tell(file), Throws.TypeOf<HostStartException>().With.Message.EqualTo(
            $"The file passed to --config cannot be read: {file} is not valid UTF-8. Save the file as UTF-8."));
    }

    [TestCase("{bad", " is not valid JSON: line 1, column 2, at 'bad'.")]
    [TestCase("{\"port\": \"x\"}", ", line 1, column 10: 'port' must be")]
    [TestCase("{\"\\ud800\": 1}", " contains a string with an unpaired surrogate character.")]
    public void Problem_in_a_file_should_name_the_file(string text, string problem)
    {
        using TemporaryFolder folder = new();
        string file = folder.Path("node.json");
        File.WriteAllText(file, text);
        Assert.That(
            () => Tell(file), Throws.TypeOf<HostStartException>().With.Message.StartsWith($"--config {file}{problem}"));
    }

    [TestCase("{\n \"port\": \"x\" }", "2, column 10: 'port' must be a whole number from 0 to 65535, not 'x'.")]
    [TestCase("{\n \"port\": 7400.5 }", "2, column 10: 'port' must be a whole number from 0 to 65535, not '7400.5'.")]
    [TestCase("{ \"startArgument\": \"ö\", \"port\": {} }",
        "1, column 33: 'port' must be a single value, not a list or an object.")]
    [TestCase("{\n \"name\": \"a\",\n \"prot\": 1 }",
        "3, column 10: 'prot' is not a setting of --config. Valid settings are: ")]
    [TestCase("{\n \"port\": 1,\n \"Port\": 2 }", "3, column 10: 'Port' is given twice in --config.")]
    [TestCase("{\"groups\": [\"a\",\n {\"name\": \"b\", \"fanout\": \"1\", \"Fanout\": \"2\"}]}",
        "2, column 41: 'Fanout' is given twice in groups[1].")]
    [TestCase("{\"groups\": [\"a\",\n {\"name\": \"b\", \"size\": 1}]}",
        "2, column 24: 'size' is not a setting of groups[1]. Valid settings are: name, strategy, fanout.")]
    [TestCase("{\"allowRemoteStop\": \"perhaps\"}",
        "1, column 21: 'allowRemoteStop' must be true or false, not 'perhaps'.")]
    [TestCase("{\"name\": [1]}", "1, column 10: 'name' must be a single value, not a list or an object.")]
    [TestCase("{\"seeds\": [\"a:1\", \"b\"]}",
        "1, column 19: 'seeds[1]' must be the host:port of a node, for example ")]
    public void Problem_should_be_reported_with_line_and_column(string text, string problem) => Assert.That(
        () => Tell(text), Throws.TypeOf<HostStartException>().With.Message.StartsWith($"--config, line {problem}"));

    [TestCase("{\"startArgument\": \"ö\", 'port': 1}",
        "--config is not valid JSON: line 1, column 24, at ''port': 1}'.")]
    [TestCase("{\"\\ud800\": 1}", "--config contains a string with an unpaired surrogate character.",
        TestName = "{m}(half of a pair)")]
    public void Text_that_is_not_JSON_should_be_refused(string text, string problem) =>
        Assert.That(() => Tell(text), Throws.TypeOf<HostStartException>().With.Message.EqualTo(problem));

    [Test]
    public void Wrong_setting_should_do_no_harm_if_an_argument_overrides_it() => Assert.That(
        HostArguments.Read(["--config", """{"ip":"<ip>","port":"<port>"}""", "--ip=::1", "--port=7"]).Options.Listen,
        Is.EqualTo(new NodeAddress("::1", 7)));

    [Test]
    public void Null_should_count_as_nothing_where_nothing_is_the_default() => Assert.That(
        Tell("""{"advertise":null,"keyFile":null,"startAction":null,"startArgument":null,"readyFile":null}"""),
        Is.EqualTo(Tell("{}")));

    [Test]
    public void Names_of_settings_should_stay() => Assert.That(
        HostSettings.Names,
        Is.EquivalentTo((string[])
        [
            "ip", "port", "advertise", "name", "cluster", "keyFile", "seeds", "groups", "startAction", "startArgument",
            "joinTimeoutSeconds", "minimumMembers", "readyFile", "allowInsecurePeers", "allowRemoteStop", "stdin",
            "dataFolder", "tags", "seedsFolder", "isSeed", "zone",
        ]));

    private static string Tell(string config)
    {
        HostPlan plan = HostArguments.Read(["--config", config]);
        NodeOptions options = plan.Options;
        IEnumerable<string> groups = plan.Groups.Select(group => $"{group.Name} {group.Options}");
        return $"{options.Name} {options.Listen} {options.JoinTimeout} {options.Processes.AllowRemoteStop} "
            + $"{plan.StartAction} {plan.StartArgument} {string.Join(' ', options.Seeds)} {string.Join(' ', groups)}";
    }

    private static TestCaseData<string> Case(string name, string text) => new(text) { TestName = $"With {name}" };
}
