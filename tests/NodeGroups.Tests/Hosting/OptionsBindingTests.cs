using System.Collections;
using System.Globalization;
using System.Reflection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests;

/// <summary>Options that come from an application's configuration.</summary>
internal sealed class OptionsBindingTests
{
    /// <summary>Options that are code, and so cannot be part of a configuration.</summary>
    private static readonly string[] s_code =
    [
        nameof(NodeOptions.Services), nameof(NodeOptions.Strategies), nameof(NodeOptions.TransportFactory),
        nameof(NodeOptions.TimeProvider), nameof(NodeOptions.LoggerFactory), nameof(ProcessSettings.Launcher),
        nameof(ProcessSettings.Authorize), nameof(NodeProcessOptions.Output), nameof(NodeOptions.Security),
        nameof(NodeOptions.SeedSources),
    ];

    private static IEnumerable<string> Paths => FindPaths(typeof(NodeOptions), string.Empty);

    [TestCaseSource(nameof(Paths))]
    public void Option_should_be_read_from_the_configuration(string path)
    {
        (string before, Type type) = Tell(new NodeOptions(), path);
        string text = OtherThan(before, type);
        NodeOptions options = Bind((path, text));
        Assert.That(Tell(options, path).Text, Is.EqualTo(text).And.Not.EqualTo(before));
    }

    [TestCaseSource(nameof(Paths))]
    public void Option_should_be_read_without_reflection(string path)
    {
        (string before, Type type) = Tell(new NodeOptions(), path);
        string text = OtherThan(before, type);
        NodeOptions options = new();
        OptionsReader.Read(Configure((path, text)).GetSection("Node"), options);
        Assert.That(options.ConfigurationProblems, Is.Empty);
        Assert.That(Tell(options, path).Text, Is.EqualTo(text).And.Not.EqualTo(before));
    }

    [TestCaseSource(nameof(Paths))]
    public void Option_should_change_nothing_else_in_any_program(string path)
    {
        (string before, Type type) = Tell(new NodeOptions(), path);
        string text = OtherThan(before, type);
        NodeOptions configured = new();
        OptionsReader.Read(Configure((path, text)).GetSection("Node"), configured);
        Dictionary<string, string> environment = new() { [NodeVariables.LongName(path)] = text };

        NodeOptions[] all = [configured, Programs.Host(environment), Programs.Application(environment)];
        foreach (NodeOptions options in all)
        {
            // An application names its node after the machine.
            IEnumerable<string> changed = Paths.Where(one => (one != "Name" || one == path || options != all[^1])
                && Tell(options, one).Text != Tell(new NodeOptions(), one).Text);
            Assert.That(changed, Is.EqualTo(new[] { path }));
            Assert.That(Tell(options, path).Text, Is.EqualTo(text));
            Assert.That(options.ConfiguredSecurity, Is.Null);
            Assert.That(options.AllowsInsecurePeers, Is.False);
            Assert.That(options.VariableWarnings, Is.Null.Or.Empty);
        }
    }

    [TestCaseSource(nameof(Paths))]
    public void Option_should_be_read_through_the_options_pattern_with_or_without_AddNodeGroups(string path)
    {
        (string before, Type type) = Tell(new NodeOptions(), path);
        IConfiguration all = Configure((path, OtherThan(before, type)));
        IConfigurationSection section = all.GetSection("Node");
        Action<IServiceCollection>[] ways =
        [
            services => services.Configure<NodeOptions>(section),
            services => services.Configure<NodeOptions>(section).AddNodeGroups(section),
            services => services.AddNodeGroups(section).Configure<NodeOptions>(section),
        ];

        string[] expected = Describe(services => services.AddNodeGroups(section));
        Assert.That(ways.Select(Describe), Is.All.EqualTo(expected));

        string[] Describe(Action<IServiceCollection> add)
        {
            NodeOptions options = Programs.Application([], services => add(services.AddSingleton(all)));
            int arguments = options.Processes.LaunchProfiles.Values.Sum(static profile => profile.Arguments.Count);
            string counts = $"{options.Seeds.Count} seeds, {arguments} arguments";
            return [.. Paths.Select(one => Tell(options, one).Text), counts];
        }
    }

    [TestCase("--name=a", "Name", "a")]
    [TestCase("--cluster=a", "ClusterId", "a")]
    [TestCase("--ip=10.0.0.5", "Listen", "10.0.0.5:0")]
    [TestCase("--port=7", "Listen", "127.0.0.1:7")]
    [TestCase("--advertise=a:7", "Advertise", "a:7")]
    [TestCase("--seed=a:7", "Seeds:0", "a:7")]
    [TestCase("--join-timeout=7", "JoinTimeout", "00:00:07")]
    [TestCase("--minimum-members=7", "MinimumMembers", "7")]
    [TestCase("--ready-file=a", "ReadyFile", "a")]
    [TestCase("--zone=a", "Zone", "a")]
    [TestCase("--allow-remote-stop", "Processes:AllowRemoteStop", "True")]
    [TestCase("--key-file=a", "Security", "False")]
    [TestCase("--allow-insecure-peers", "AllowsInsecurePeers", "True")]
    public void Argument_of_a_host_should_change_nothing_else(string argument, string path, string text)
    {
        NodeOptions options = Programs.Host([], argument);
        IEnumerable<(string, string)> changed = Describe(options).Except(Describe(new NodeOptions()));

        Assert.That(changed, Is.EqualTo([(path, text)]));

        static IEnumerable<(string, string)> Describe(NodeOptions options) =>
        [
            .. Paths.Select(one => (one, Tell(options, one).Text)),
            ("Security", $"{options.Security?.AllowInsecurePeers}"),
            ("AllowsInsecurePeers", $"{options.AllowsInsecurePeers}"),
        ];
    }

    [Test]
    public void Mistakes_should_stop_the_start_together_with_their_places()
    {
        NodeOptions options = new();
        OptionsReader.Read(
            Configure(
                ("Seeds:1", "a"),
                ("Naem", "orders"),
                ("JoinTimeout", "30"),
                ("Membership:ProbeInterval", "soon"),
                ("Gossip:Retention", "30"),
                ("Gossip:Large:Chunks", "7"),
                ("Processes:AllowRemoteStop", "perhaps"),
                ("Processes:LaunchProfiles:worker:StopGrace", "5"),
                ("Processes:LaunchProfiles:worker:Program", "worker")).GetSection("Node"),
            options);
        NodeOptionsException? exception = Assert.Throws<NodeOptionsException>(options.Validate);

        Assert.That(exception?.Problems, Is.EquivalentTo(new[]
        {
            "Node:Seeds:1: 'a' is not a valid address. Use host:port, for example 10.0.0.5:7400.",
            "Node:Naem is not a setting. Did you mean Node:Name?",
            "Node:JoinTimeout: '30' is not a valid time span. Use hh:mm:ss, for example 00:00:30 for 30 seconds.",
            "Node:Membership:ProbeInterval: 'soon' is not valid. Example: 00:00:01.",
            "Node:Gossip:Retention: '30' is not valid. Example: 00:01:00.",
            "Node:Gossip:Large:Chunks is not a setting. Valid settings are: ThresholdBytes, ChunkBytes, "
                + "ChunksInFlightPerPeer, BytesLimit, StallTimeout.",
            "Node:Processes:AllowRemoteStop: 'perhaps' is neither true nor false.",
            "Node:Processes:LaunchProfiles:worker:StopGrace: '5' is not a valid time span. Use hh:mm:ss, for example "
                + "00:00:30 for 30 seconds.",
            "Node:Processes:LaunchProfiles:worker:Program is not a setting. Valid settings are: Name, Listen, "
                + "FileName, WorkingDirectory, StartAction, StartArgument, RandomSeed, StartTimeout, StopGrace, "
                + "AllowRemoteStop, Arguments, Environment.",
        }));
    }

    /// <summary>These are the forms that a stand-alone host accepts.</summary>
    [TestCase("Processes:AllowRemoteStop", "1", "True")]
    [TestCase("Processes:LaunchProfiles:worker:AllowRemoteStop", "1", "True")]
    [TestCase("MinimumMembers", "3.0", "3")]
    [TestCase("HandlerQueueLimit", "1e3", "1000")]
    [TestCase("Gossip:RetainedRumorsLimit", "500.0", "500")]
    [TestCase("Gossip:Retention", "0:0:30", "00:00:30")]
    [TestCase("Advertise", "fd00::1", "[fd00::1]:0")]
    [TestCase("Advertise", "fd00::12:17400", "[fd00::12]:17400")]
    [TestCase("Advertise", "fd00:1:2:3:4:5:6:7:7400", "[fd00:1:2:3:4:5:6:7]:7400")]
    [TestCase("Advertise", "[10.0.0.5]:7400", "10.0.0.5:7400")]
    [TestCase("Advertise", "[10.0.0.5]", "10.0.0.5:0")]
    [TestCase("Listen", "[10.0.0.5]:7400", "10.0.0.5:7400")]
    [TestCase("Seeds:0", "[10.0.0.5]:7400", "10.0.0.5:7400")]
    [TestCase("CallbackLease", "24:00:00", "1.00:00:00")]
    [TestCase("CallbackLease", "100:30:00.5", "4.04:30:00.5000000")]
    [TestCase("CallbackLease", "2.03:00:00", "2.03:00:00")]
    [TestCase("Gossip:OriginMemory", "48:00:00", "2.00:00:00")]
    [TestCase("Processes:LaunchProfiles:worker:StopGrace", "24:00:00", "1.00:00:00")]
    public void Option_should_be_read_in_each_usual_form(string path, string text, string expected)
    {
        NodeOptions options = new();
        OptionsReader.Read(Configure((path, text)).GetSection("Node"), options);

        Assert.That(options.ConfigurationProblems, Is.Empty);
        Assert.That(Tell(options, path).Text, Is.EqualTo(expected));
    }

    [TestCase("JoinTimeout", "00:30")]
    [TestCase("JoinTimeout", "1.00:30")]
    [TestCase("JoinTimeout", "00:90:00")]
    [TestCase("Gossip:Retention", "05:00")]
    [TestCase("Processes:LaunchProfiles:worker:StopGrace", "0:10")]
    [TestCase("CallbackLimit", "5.000")]
    [TestCase("Advertise", "7400")]
    [TestCase("Advertise", "192.168.001.010")]
    [TestCase("Listen", "010.0.0.5:7400")]
    [TestCase("Seeds", "10.0.0.010:7400")]
    [TestCase("GroupDefaults:Order", "Publisher,Arrival")]
    public void Text_that_would_be_read_as_something_else_should_be_refused(string path, string text)
    {
        NodeOptions options = new();
        OptionsReader.Read(Configure((path, text)).GetSection("Node"), options);

        Assert.That(
            options.Validate, Throws.TypeOf<NodeOptionsException>().With.Message.Contains($"Node:{path}: '{text}'"));
    }

    [TestCase("1", true)]
    [TestCase(" True ", true)]
    [TestCase("0", false)]
    public void Insecure_peers_should_be_allowed_in_each_usual_form(string text, bool allows)
    {
        NodeOptions options = new();
        OptionsReader.Read(Configure(("Security:AllowInsecurePeers", text)).GetSection("Node"), options);

        Assert.That(options.ConfiguredSecurity?.Problems, Is.Empty);
        Assert.That(options.ConfiguredSecurity?.AllowInsecurePeers, Is.EqualTo(allows));
    }

    [Test]
    public void Code_should_decide_after_the_configuration()
    {
        using ServiceProvider services = new ServiceCollection()
            .AddNodeGroups(
                Configure(("Name", "configured"), ("Listen", "10.0.0.5:7400"), ("Advertise", "orders-0.orders"))
                    .GetSection("Node"),
                options => options.Name = "code")
            .BuildServiceProvider();
        NodeOptions options = NodeGroupsServiceCollectionExtensions.Configure(services);

        Assert.That(options.Name, Is.EqualTo("code"));
        Assert.That(options.Listen, Is.EqualTo(new NodeAddress("10.0.0.5", 7400)));
        Assert.That(options.Advertise, Is.EqualTo(new NodeAddress("orders-0.orders", 0)));
    }

    [TestCase("web-1", 7400, "web-1:7400")]
    [TestCase("web-1", 0, "web-1")]
    [TestCase("-büro 1", 7400, "b-ro-1:7400")]
    [TestCase("", 7400, "node:7400")]
    public void Machine_and_port_should_make_a_name(string machine, int port, string name) =>
        Assert.That(MachineName.For(machine, new NodeAddress("10.0.0.5", port)), Is.EqualTo(name));

    /// <summary>All nodes can have one configuration.</summary>
    [Test]
    public async Task Node_of_a_container_should_have_a_name_of_its_own_in_status_and_log()
    {
        using FakeLoggers log = new();
        NodeOptions? read = null;
        await using ServiceProvider services = new ServiceCollection()
            .AddSingleton<ILoggerFactory>(log)
            .AddNodeGroups(Configure(("Listen", "host:7400")).GetSection("Node"), options =>
            {
                Assert.That(options.Name, Is.EqualTo("node"), "as before");
                options.TransportFactory = new InMemoryNetwork();
                read = options;
            })
            .BuildServiceProvider();
        INode node = await services.StartNodeAsync();
        await services.FlushLogAsync();

        string name = MachineName.For(Environment.MachineName, new NodeAddress("host", 7400));
        Assert.That((node.Name, read!.Name, node.GetStatus().Name), Is.EqualTo((name, name, name)));
        Assert.That(
            log.Lines.GetSnapshot().Select(line => line.Message),
            Is.Not.Empty.And.All.StartsWith($"{name}({node.Id.ToShortString()})"));
    }

    [Test]
    public void Seeds_should_be_read_in_their_order()
    {
        NodeOptions options = Bind(("Seeds:0", "a.example:1"), ("Seeds:1", "[::1]:2"));
        Assert.That(options.Seeds, Is.EqualTo(new[] { new NodeAddress("a.example", 1), new NodeAddress("::1", 2) }));
    }

    [TestCase("Seeds")]
    [TestCase("Seeds:0")]
    public void Code_should_add_to_the_seeds_of_a_configuration(string path)
    {
        NodeOptions options = Bind((path, "a.example:1"));

        options.Seeds.Add(new NodeAddress("b.example", 2));

        Assert.That(options.Seeds.Select(static seed => seed.Host), Is.EqualTo(["a.example", "b.example"]));
    }

    [TestCase("a.example:1,[::1]:2")]
    [TestCase(" a.example:1 ;\t[::1]:2\n")]
    public void Seeds_should_be_read_from_one_text_which_replaces_a_list(string text)
    {
        NodeOptions options = Bind(("Seeds:0", "other.example:1"), ("Seeds", text));
        Assert.That(options.Seeds, Is.EqualTo(new[] { new NodeAddress("a.example", 1), new NodeAddress("::1", 2) }));
        Assert.That(options.Validate, Throws.Nothing);
    }

    [Test]
    public void Seeds_should_stay_a_list_beside_an_empty_text()
    {
        NodeOptions options = Bind(("Seeds:0", "a.example:1"), ("Seeds", string.Empty));
        Assert.That(options.Seeds, Is.EqualTo(new[] { new NodeAddress("a.example", 1) }));
    }

    [TestCase("Seeds:0", "10.0.0.5", "10.0.0.5")]
    [TestCase("Seeds:1", "10.0.0.5:74000", "10.0.0.5:74000")]
    [TestCase("Seeds", "10.0.0.4:7400,10.0.0.5", "10.0.0.5")]
    public void Seed_that_cannot_be_read_should_stop_the_start_with_its_place(string path, string text, string seed)
    {
        NodeOptions options = Bind((path, text));
        Assert.That(options.Validate, Throws.TypeOf<NodeOptionsException>()
            .With.Message.Contains($"Node:{path}: '{seed}' is not a valid address. Use host:port"));
    }

    [TestCase("StartTimeout", "soon")]
    [TestCase("Listen", "10.0.0.5")]
    public void Launch_profile_that_cannot_be_read_should_stop_the_start(string path, string text)
    {
        NodeOptions options = Bind(($"Processes:LaunchProfiles:worker:{path}", text));
        Assert.That(options.Validate, Throws.TypeOf<NodeOptionsException>()
            .With.Message.Contains("Node:Processes:LaunchProfiles:worker cannot be read"));
    }

    [TestCase("Listen", "10.0.0.5")]
    [TestCase("Advertise", "nowhere")]
    [TestCase("GroupDefaults:Strategy", "pull")]
    [TestCase("GroupDefaults:Strategy", "push(fanout=x)")]
    [TestCase("GroupDefaults:Fanout", "many")]
    [TestCase("JoinTimeout", "soon")]
    public void Value_that_cannot_be_read_should_be_reported_with_its_place(string path, string text) =>
        Assert.That(
            () => Bind((path, text)),
            Throws.InvalidOperationException.With.Message.Contains($"Node:{path}").And.Message.Contains($"'{text}'"));

    [Test]
    public void Group_name_should_be_read_into_the_options_of_an_application()
    {
        IConfiguration configuration = Configure(("Group", "orders"));
        Assert.That(configuration.GetValue<GroupName>("Node:Group"), Is.EqualTo(new GroupName("orders")));
    }

    private static NodeOptions Bind(params (string Path, string Text)[] settings)
    {
        NodeOptions options = new();
        Configure(settings).GetSection("Node").Bind(options);
        return options;
    }

    private static IConfigurationRoot Configure(params (string Path, string Text)[] settings) =>
        new ConfigurationBuilder()
            .AddInMemoryCollection(settings.ToDictionary(one => $"Node:{one.Path}", string? (one) => one.Text))
            .Build();

    private static IEnumerable<string> FindPaths(Type type, string prefix)
    {
        foreach (PropertyInfo property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance))
        {
            string path = prefix + property.Name;
            Type of = property.PropertyType;
            if (!s_code.Contains(property.Name) && of != typeof(IConfigurationSection))
            {
                IEnumerable<string> found =
                    of == typeof(IDictionary<string, NodeProcessOptions>)
                        ? FindPaths(typeof(NodeProcessOptions), $"{path}:worker:")
                    : of == typeof(IReadOnlyDictionary<string, string?>) ? [$"{path}:KEY"]
                    : of.IsGenericType && of.IsAssignableTo(typeof(IEnumerable)) ? [$"{path}:0"]
                    : of.Name.EndsWith("Settings", StringComparison.Ordinal) || of == typeof(TransportLimits)
                        || of == typeof(GroupOptions) ? FindPaths(of, $"{path}:")
                    : [path];
                foreach (string one in found)
                {
                    yield return one;
                }
            }
        }
    }

    /// <summary>The text and the type of what stands at a path.</summary>
    private static (string Text, Type Type) Tell(NodeOptions options, string path)
    {
        (object? value, Type type) = (options, typeof(NodeOptions));
        foreach (string part in path.Split(':'))
        {
            if (type.IsGenericType && type.GetGenericArguments() is [.., var item]
                && type.IsAssignableTo(typeof(IEnumerable)))
            {
                type = item;
                value = value switch
                {
                    IDictionary entries => entries[part]
                        ?? (item == typeof(string) ? null : Activator.CreateInstance(item)),
                    IEnumerable items => items.Cast<object>().FirstOrDefault(),
                    _ => null,
                };
            }
            else
            {
                PropertyInfo property = type.GetProperty(part)!;
                (value, type) = (property.GetValue(value), property.PropertyType);
            }
        }

        return (Convert.ToString(value, CultureInfo.InvariantCulture) ?? string.Empty, type);
    }

    private static string OtherThan(string text, Type type) => (Nullable.GetUnderlyingType(type) ?? type) switch
    {
        var one when one == typeof(bool) => $"{text != "True"}",
        var one when one == typeof(int) || one == typeof(long) || one == typeof(ulong) =>
            $"{(text.Length == 0 ? 0 : long.Parse(text, CultureInfo.InvariantCulture)) + 1}",
        var one when one == typeof(TimeSpan) => "00:00:07",
        var one when one == typeof(NodeAddress) => "10.0.0.5:7400",
        var one when one == typeof(Fanout) => "log+3",
        var one when one == typeof(GossipStrategy) => "push(fanout=3)",
        var one when one.IsEnum => Enum.GetNames(one).First(name => name != text),
        var one when one == typeof(string) => "other",
        _ => throw new ArgumentException($"How is a {type} written?", nameof(type)),
    };
}
