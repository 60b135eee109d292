using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NodeGroups.Tests.Processes;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests;

/// <summary>Mistakes in the section of an application's configuration that has a node's options.</summary>
internal sealed class OptionsMistakeTests
{
    [TestCase("""{ "Naem": "a" }""", "Node:Naem is not a setting. Did you mean Node:Name?")]
    [TestCase("""{ "Gosip": {} }""", "Node:Gosip is not a setting. Did you mean Node:Gossip?")]
    [TestCase("""{ "CLUSTER_ID": "a" }""", "Node:CLUSTER_ID is not a setting. Did you mean Node:ClusterId?")]
    [TestCase("""{ "KeyFile": "a" }""", "Node:KeyFile is not a setting. Did you mean Node:Security:KeyFile?")]
    [TestCase(
        """{ "ProbeIntervall": 1 }""",
        "Node:ProbeIntervall is not a setting. Did you mean Node:Membership:ProbeInterval?")]
    [TestCase(
        """{ "GroupDefaults": { "Fan": 3, "Colour": "red" } }""",
        "Node:GroupDefaults:Colour is not a setting. Valid settings are: Strategy, Fanout, SlowReceivers, Order.",
        "Node:GroupDefaults:Fan is not a setting. Valid settings are: Strategy, Fanout, SlowReceivers, Order.")]
    [TestCase(
        """{ "Security": { "KeyFiel": "a" } }""",
        "Node:Security:KeyFiel is not a setting. Did you mean Node:Security:KeyFile?")]
    public void Unknown_setting_should_be_reported_with_the_nearest(string json, params string[] problems) =>
        Assert.That(FindProblems(json), Is.EqualTo(problems));

    [TestCase("""{ "Gossip": 3 }""", "Node:Gossip must have settings (")]
    [TestCase(
        """{ "Gossip": { "Large": 3 } }""",
        "Node:Gossip:Large must have settings (ThresholdBytes, ChunkBytes, ChunksInFlightPerPeer, BytesLimit, "
            + "StallTimeout), not a single value.")]
    [TestCase("""{ "Membership": "Wan" }""", "Node:Membership must have settings (")]
    [TestCase("""{ "Processes": true }""", "Node:Processes must have settings (")]
    [TestCase("""{ "Security": "KEY" }""", "Node:Security must have settings (")]
    [TestCase(
        """{ "Processes": { "LaunchProfiles": "worker" } }""",
        "Node:Processes:LaunchProfiles must have a section for each profile, not a single value.")]
    [TestCase(
        """{ "Processes": { "LaunchProfiles": { "a": { "Arguments": "-v", "Environment": "A=B" } } } }""",
        "Node:Processes:LaunchProfiles:a:Arguments must be a list, not a single value.",
        "Node:Processes:LaunchProfiles:a:Environment must have a value for each environment variable, not a "
        + "single value.")]
    public void Value_should_be_reported_in_place_of_a_section(string json, params string[] problems) =>
        AssertStarts(FindProblems(json), problems);

    [TestCase("""{ "Name": { "First": "a" } }""",
        "Node:Name must be a single value, but is a section or list that contains 'First'.")]
    [TestCase("""{ "Listen": ["a:1"] }""",
        "Node:Listen must be a single value, but is a section or list that contains '0'.")]
    [TestCase(
        """{ "Membership": { "ProbeInterval": { "Seconds": 1 } } }""",
        "Node:Membership:ProbeInterval must be a single value, but is a section or list that contains 'Seconds'.")]
    [TestCase(
        """{ "Seeds": [{ "Host": "a", "Port": 1 }] }""",
        "Node:Seeds:0 must be a single value, but is a section or list that contains 'Host'.")]
    public void Section_should_be_reported_in_place_of_a_value(string json, params string[] problems) =>
        Assert.That(FindProblems(json), Is.EqualTo(problems));

    [TestCase(
        """{ "Membership": { "ProbeInterval": "00:00:00" } }""",
        "Node:Membership:ProbeInterval: '00:00:00' is not valid: ProbeInterval must be positive.")]
    [TestCase(
        """{ "Membership": { "ProbeInterval": "00:00:00.1" } }""",
        "Node:Membership:ProbeInterval: '00:00:00.1' is not valid: ProbeTimeout must be positive and less than "
            + "ProbeInterval.")]
    [TestCase("""{ "Transport": { "FrameBytes": 10 } }""", "Node:Transport:FrameBytes: '10' is not valid: FrameBytes")]
    [TestCase("""{ "Membership": { "ProbeInterval": 0 } }""", "Node:Membership:ProbeInterval: '0' is not valid.")]
    [TestCase("""{ "Zone": "West Europe" }""", "Node:Zone: 'West Europe' is not valid: Zone must have 1 to 128 ASCII letters")]
    [TestCase("""{ "Name": "a b" }""", "Node:Name: 'a b' is not valid: Name must have 1 to 128 ASCII letters")]
    [TestCase("""{ "MinimumMembers": 0 }""", "Node:MinimumMembers: '0' is not valid: MinimumMembers must be from 1 to")]
    [TestCase("""{ "Transport": { "Connections": 0 } }""", "Node:Transport:Connections: '0' is not valid: ")]
    [TestCase(
        """{ "Transport": { "FrameBytes": 32768 } }""",
        "Node:Transport:FrameBytes: '32768' is not valid: ThresholdBytes must not be negative, and must be",
        "Node:Transport:FrameBytes: '32768' is not valid: ChunkBytes must be")]
    [TestCase(
        """{ "Gossip": { "PayloadBytesLimit": 268435456 } }""",
        "Node:Gossip:PayloadBytesLimit: '268435456' is not valid: ChunkBytes must be large enough to",
        "Node:Gossip:PayloadBytesLimit: '268435456' is not valid: BytesLimit must be at least twice")]
    [TestCase("""{ "Processes": { "ChildLimit": -1 } }""", "Node:Processes:ChildLimit: '-1' is not valid: ")]
    [TestCase(
        """{ "Processes": { "LaunchProfiles": { "a b": { "Name": "a" } } } }""",
        "Node:Processes:LaunchProfiles: 'a b' is not a valid name, or its profile is null.")]
    [TestCase("""{ "Seeds": ["a:1", "b:0"] }""",
        "Node:Seeds:1: 'b:0' must have a host that other nodes can reach, and a port")]
    [TestCase("""{ "Advertise": "0.0.0.0" }""", "Node:Advertise: '0.0.0.0' is not valid: Advertise must be an address")]
    public void Value_out_of_range_should_be_reported_with_its_place(string json, params string[] problems) =>
        AssertStarts(FindProblems(json), problems);

    [TestCaseSource(nameof(FindNumbersAndTimes))]
    public void Negative_number_or_time_should_be_reported_with_its_path(string path, string value) => Assert.That(
        FindProblems($$"""{ "{{path}}": "{{value}}" }"""),
        Is.Not.Empty.And.All.StartsWith($"Node:{path}: '{value}' is not valid: "));

    [TestCase("Membership:ProbeInterval", "2.00:00:00", "TombstoneRetention")]
    [TestCase("Membership:RejoinInterval", "00:00:00.1", "JoinRetryInterval")]
    [TestCase("Gossip:WindowSize", "64", "RetainedRumorsLimit")]
    [TestCase("Gossip:Retention", "00:00:00.05", "MinimumRetention")]
    [TestCase("Gossip:Retention", "01:00:00", "OriginMemory")]
    [TestCase("Transport:FrameBytes", "4096", "ChunkBytes must be large enough")]
    public void Conflict_with_a_default_should_be_reported_with_the_configured_path(
        string path, string value, string problem) => Assert.That(
            FindProblems($$"""{ "{{path}}": "{{value}}" }"""),
            Has.Some.StartsWith($"Node:{path}: '{value}' is not valid: {problem}"));

    [Test]
    public void Cluster_key_in_any_setting_should_not_appear_in_a_problem()
    {
        string key = ClusterSecurity.CreateKey();

        string[] problems =
            [.. OptionsReader.FindPaths().SelectMany(path => FindProblems($$"""{ "{{path}}": "{{key}}" }"""))];

        Assert.That(problems, Has.Some.StartsWith("Node:Name: Name contains a cluster key"));
        Assert.That(problems, Has.None.Contains(key["ngkey1_".Length..]));
    }

    [Test]
    public void Value_of_the_program_should_not_be_reported_as_that_of_the_configuration()
    {
        NodeOptions options = Read(ToSection("""{ "Name": "a", "MinimumMembers": 0 }"""));
        (options.Name, options.MinimumMembers) = ("a b", 3);
        Assert.That(
            options.Validate,
            Throws.TypeOf<NodeOptionsException>().With.Message.StartsWith("Check the node options: Name must"));
    }

    [Test]
    public void Mistakes_of_a_start_should_come_at_once_with_those_of_files_and_addresses()
    {
        using TemporaryFolder folder = new();
        string ready = folder.Path("no/folder/ready");
        string key = folder.Path("no.key");
        string files = $$""" "ReadyFile": {{Quote(ready)}}, "Security": { "KeyFile": {{Quote(key)}} } """;
        NodeOptions options = Read(ToSection($$"""{ "Nmae": "a", "JoinTimeout": "00:00:00", {{files}} }"""));

        NodeOptionsException? exception =
            Assert.ThrowsAsync<NodeOptionsException>(async () => await Node.StartAsync(options));

        AssertStarts(
            exception!.Problems,
            [
                "Node:Nmae is not a setting.",
                "Node:JoinTimeout: '00:00:00' is not valid: JoinTimeout must be above zero",
                $"Node:ReadyFile: '{ready}' is not valid: ReadyFile cannot be used: ",
                $"Node:Security:KeyFile: The keys or certificates cannot be used: Could not find file '{key}'.",
            ]);
    }

    [Test]
    public void Missing_key_file_should_be_reported_with_its_place_if_all_else_is_right()
    {
        using TemporaryFolder folder = new();
        NodeOptions options = Read(ToSection(
            $$"""{ "Security": { "KeyFile": {{Quote(folder.Path("no.key"))}} } }"""));
        Assert.That(
            async () => await Node.StartAsync(options),
            Throws.TypeOf<NodeOptionsException>().With.Message.Contains("Node:Security:KeyFile: The keys"));
    }

    /// <summary>Files can have sections without settings, and an environment removes a value by an empty one.</summary>
    [TestCase("""{ "Gossip": null, "Security": {}, "Seeds": [], "Processes": "", "Listen": {}, "Name": null }""")]
    [TestCase("""{ "Gossip": { "Large": null }, "Processes": { "LaunchProfiles": null }, "Seeds": null }""")]
    public void Sections_and_values_can_be_empty(string json) => Assert.That(FindProblems(json), Is.Empty);

    [Test]
    public void Settings_of_all_providers_should_be_read_together()
    {
        IConfigurationRoot configuration = new ConfigurationBuilder()
            .AddJsonStream(ToStream(
                """{ "NodeGroups": { "Name": "file", "Seeds": ["a:1", "b:1"], "Gossip": null } }"""))
            .AddInMemoryCollection(new Dictionary<string, string?>
            {
                ["NODEGROUPS"] = "a variable of this name",
                ["NODEGROUPS:SEEDS:1"] = "c:1",
                ["NODEGROUPS:GOSSIP:RETENTION"] = "00:00:07",
            })
            .AddCommandLine(["--NodeGroups:Listen", "127.0.0.1:7401"])
            .Build();
        NodeOptions options = Read(configuration.GetSection("NodeGroups"));

        Assert.That(options.Validate, Throws.Nothing);
        Assert.That(
            (options.Name, options.Listen.Port, options.Gossip.Retention, string.Join(',', options.Seeds)),
            Is.EqualTo(("file", 7401, TimeSpan.FromSeconds(7), "a:1,c:1")));
    }

    [Test]
    public void Nodes_should_have_sections_beside_each_other()
    {
        IConfigurationRoot configuration = new ConfigurationBuilder().AddJsonStream(ToStream(
            """{ "Clusters": { "Orders": { "Name": "a" }, "Stock": { "Name": "b", "Nmae": "c" } } }""")).Build();

        Assert.That(Read(configuration.GetSection("Clusters:Orders")).Validate, Throws.Nothing);
        Assert.That(
            Read(configuration.GetSection("Clusters:Stock")).ConfigurationProblems,
            Is.EqualTo((string[])["Clusters:Stock:Nmae is not a setting. Did you mean Clusters:Stock:Name?"]));
    }

    [Test]
    public void Whole_configuration_should_be_refused_if_it_has_the_section()
    {
        IConfigurationRoot configuration = new ConfigurationBuilder().AddEnvironmentVariables()
            .AddJsonStream(ToStream("""{ "Logging": {}, "NodeGroups": { "Name": "a" } }""")).Build();
        Assert.That(
            Read(configuration).ConfigurationProblems.Single(),
            Does.EndWith("configuration.GetSection(\"NodeGroups\")."));
    }

    [Test]
    public void Whole_configuration_can_be_that_of_a_node_and_the_environment()
    {
        IConfigurationRoot configuration = new ConfigurationBuilder().AddEnvironmentVariables()
            .AddJsonStream(ToStream("""{ "Name": "a", "Nmae": "b" }""")).Build();
        NodeOptions options = Read(configuration);
        Assert.That(options.Name, Is.EqualTo("a"));
        Assert.That(
            options.ConfigurationProblems, Is.EqualTo((string[])["Nmae is not a setting. Did you mean Name?"]));
    }

    /// <summary>Returns the path of each setting that is a signed number or a time, with a negative value.</summary>
    private static IEnumerable<string[]> FindNumbersAndTimes()
    {
        foreach (string path in OptionsReader.FindPaths())
        {
            Type? type = typeof(NodeOptions);
            foreach (string name in path.Split(':'))
            {
                type = type?.GetProperty(name)?.PropertyType;
            }

            if (type == typeof(int) || type == typeof(long) || type == typeof(TimeSpan))
            {
                yield return [path, type == typeof(TimeSpan) ? "-00:00:01" : "-1"];
            }
        }
    }

    private static void AssertStarts(IReadOnlyList<string> found, string[] problems)
    {
        Assert.That(found, Has.Count.EqualTo(problems.Length), string.Join('\n', found));
        foreach ((string one, string problem) in found.Zip(problems))
        {
            Assert.That(one, Does.StartWith(problem));
        }
    }

    private static IReadOnlyList<string> FindProblems(string json)
    {
        NodeOptions options = Read(ToSection(json));
        try
        {
            options.Validate();
            return [];
        }
        catch (NodeOptionsException exception)
        {
            return exception.Problems;
        }
    }

    private static NodeOptions Read(IConfiguration configuration)
    {
        NodeOptions options = new();
        OptionsReader.Read(configuration, options);
        return options;
    }

    private static IConfigurationSection ToSection(string json) => new ConfigurationBuilder()
        .AddJsonStream(ToStream($$"""{ "Node": {{json}} }""")).Build().GetSection("Node");

    private static MemoryStream ToStream(string json) => new(Encoding.UTF8.GetBytes(json));

    private static string Quote(string path) => System.Text.Json.JsonSerializer.Serialize(path);
}
