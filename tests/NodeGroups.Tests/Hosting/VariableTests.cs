using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NodeGroups.Processes;
using NodeGroups.Tests.Transport;
using static NodeGroups.Tests.Programs;

namespace NodeGroups.Tests;

/// <summary>Application and stand-alone host read the same variables.</summary>
[NonParallelizable]
internal sealed class VariableTests
{
    private const string Expected = "a blue 10.0.0.1:7400 a.orders:0 b:1 c:2";

    private static readonly string[] s_short =
    [
        "NODEGROUPS_NAME= a ", "NODEGROUPS_CLUSTER=blue", "NODEGROUPS_LISTEN=10.0.0.1:7400",
        "NODEGROUPS_ADVERTISE=a.orders", "NODEGROUPS_SEEDS=b:1, c:2",
    ];

    private static readonly string[] s_long =
    [
        "NodeGroups__Name=a", "NODEGROUPS__CLUSTERID=blue", "NodeGroups:Listen=10.0.0.1:7400",
        "nodegroups__advertise=a.orders", "NodeGroups__Seeds__0=b:1", "NodeGroups__Seeds__1=c:2",
    ];

    private static readonly string[][] s_spellings = [s_short, s_long];

    [Test]
    public void Every_program_should_read_each_spelling([ValueSource(nameof(s_spellings))] string[] lines)
    {
        NodeOptions[] all =
        [
            Application(Variables(lines)),
            Application(Variables(lines), services => services.AddNodeGroups(Section("MinimumMembers=2"))),
            Host(Variables(lines)),
            Host(Variables(lines), "--config", """{"name":"x y","cluster":"x","port":1,"seeds":["x:1"]}"""),
        ];

        Assert.That(all.Select(Tell), Is.All.EqualTo(Expected));
        Assert.That(all.SelectMany(options => options.VariableWarnings!), Is.Empty);
    }

    [Test]
    public void Program_should_win_over_variables([ValueSource(nameof(s_spellings))] string[] lines)
    {
        NodeOptions[] all =
        [
            Application(Variables(lines), services => services.AddNodeGroups(
                Section("Name=z", "ClusterId=default", "Listen=z:1", "Advertise=z:2", "Seeds:0=z:3"))),
            Application(Variables(lines), services => services.AddNodeGroups(options =>
            {
                (options.Name, options.ClusterId) = ("z", "default");
                (options.Listen, options.Advertise) = (new NodeAddress("z", 1), new NodeAddress("z", 2));
                options.Seeds.Add(new NodeAddress("z", 3));
            })),
            Host(
                Variables(lines),
                "--name=z", "--cluster=default", "--ip=z", "--port=1", "--advertise=z:2", "--seed=z:3"),
        ];

        Assert.That(all.Select(Tell), Is.All.EqualTo("z default z:1 z:2 z:3"));
    }

    [TestCase("NODEGROUPS_NAME=a b", "NODEGROUPS_NAME must have")]
    [TestCase("NODEGROUPS_CLUSTER=\"blue\"", "NODEGROUPS_CLUSTER must have")]
    [TestCase("NODEGROUPS_LISTEN=7400", "NODEGROUPS_LISTEN: '7400' is not a valid node address")]
    [TestCase("NODEGROUPS_SEEDS=a:1,b", "NODEGROUPS_SEEDS: 'b' is not a valid address. Use host:port")]
    [TestCase("NODEGROUPS_SEEDS=KEY", "NODEGROUPS_SEEDS contains a cluster key")]
    [TestCase("NODEGROUPS_ADVERTISE=KEY", "NODEGROUPS_ADVERTISE contains a cluster key")]
    [TestCase("NodeGroups__Listen=KEY", "NodeGroups:Listen contains a cluster key")]
    public void Wrong_variable_should_stop_an_application(string line, string problem)
    {
        string key = ClusterSecurity.CreateKey();
        NodeOptions options = Application(Variables(line.Replace("KEY", key, StringComparison.Ordinal)));

        Assert.That(
            options.Validate,
            Throws.TypeOf<NodeOptionsException>().With.Message.Contains(problem).And.Message.Not.Contain(key));
    }

    [Test]
    public void Wrong_variable_should_do_no_harm_if_the_program_overrides_it()
    {
        Dictionary<string, string> environment = Variables("NODEGROUPS_LISTEN=1", "NodeGroups__Seeds=b");

        Assert.That(
            Application(environment, services => services.AddNodeGroups(Section("Listen=z:1", "Seeds=z:2"))).Validate,
            Throws.Nothing);
        Assert.That(Host(environment, "--ip=z", "--port=1", "--seed=z:2").Validate, Throws.Nothing);
    }

    [TestCase("NODEGROUPS_KEYFILE", "NODEGROUPS_KEY_FILE")]
    [TestCase("NODEGROUPS_KEYS", "NODEGROUPS_KEY")]
    [TestCase("NODEGROUPS_CLUSTER_KEY", "NODEGROUPS_KEY")]
    [TestCase("NODEGROUPS_SECURITY_KEY_FILE", "NODEGROUPS_KEY_FILE")]
    [TestCase("NODEGROUPS_SEED", "NODEGROUPS_SEEDS")]
    [TestCase("NODEGROUP_SEEDS", "NODEGROUPS_SEEDS")]
    [TestCase("NODE_GROUPS_SEEDS", "NODEGROUPS_SEEDS")]
    [TestCase("NodeGroups_Seeds", "NODEGROUPS_SEEDS")]
    [TestCase("NodeGroups.Seeds", "NODEGROUPS_SEEDS")]
    [TestCase("NODEGROUPS_CLUSTER_ID", "NODEGROUPS_CLUSTER")]
    [TestCase("NODEGROUPS_PORT", "NODEGROUPS_LISTEN")]
    [TestCase("NODEGROUPS_MINIMUM_MEMBERS", "NodeGroups__MinimumMembers")]
    [TestCase("NODEGROUPS_CERTIFICATE_FILE", "NodeGroups__Security__CertificateFile")]
    [TestCase("NODEGROUPS_TLS_CERT", "NodeGroups__Security__CertificateFile")]
    [TestCase("NODEGROUPS_SECRET", "NODEGROUPS_KEY")]
    [TestCase("NODEGROUPS_HOST", "NODEGROUPS_LISTEN")]
    [TestCase("NodeGroups__Cluster", "NodeGroups__ClusterId")]
    [TestCase("NodeGroups__KeyFile", "NodeGroups__Security__KeyFile")]
    [TestCase("NodeGroups__Security_Key", "NodeGroups__Security__Key")]
    [TestCase("NodeGroups__Gossip__Retension", "NodeGroups__Gossip__Retention")]
    public void Near_miss_should_get_a_warning_with_the_right_spelling(string variable, string meant)
    {
        Dictionary<string, string> environment = Variables($"{variable}=secret");
        string[] warning = [$"The environment variable {variable} has no effect. Did you mean {meant}?"];

        Assert.That(Application(environment).VariableWarnings, Is.EqualTo(warning));
        Assert.That(Host(environment).VariableWarnings, Is.EqualTo(warning));
    }

    [TestCase("NODEGROUPS_CONFIG", "--config")]
    [TestCase("NODEGROUPS_CONFIG_FILE", "--config")]
    [TestCase("NODEGROUPS_GROUP", "--group")]
    [TestCase("NODEGROUPS_GROUPS", "--group")]
    [TestCase("NODEGROUPS_START", "--start")]
    [TestCase("NODEGROUPS_STDIN", "--stdin")]
    public void Variable_in_place_of_an_argument_should_get_a_warning_in_the_host(string variable, string argument)
    {
        Dictionary<string, string> environment = Variables($"{variable}=orders");

        Assert.That(
            Host(environment).VariableWarnings,
            Is.EqualTo([$"The environment variable {variable} has no effect. Did you mean the argument {argument}?"]));
        Assert.That(Application(environment).VariableWarnings, Is.Empty);
    }

    [Test]
    public void Key_in_an_unknown_variable_should_get_a_warning() => Assert.That(
        Host(Variables($"NODEGROUPS_CREDENTIALS={ClusterSecurity.CreateKey()}")).VariableWarnings,
        Is.EqualTo(["The environment variable NODEGROUPS_CREDENTIALS has no effect. Did you mean NODEGROUPS_KEY?"]));

    [Test]
    public void Prefix_that_only_applications_read_should_get_a_warning_in_the_host()
    {
        Dictionary<string, string> environment = Variables("DOTNET_NodeGroups__Security__KeyFile=keys.txt");

        Assert.That(Host(environment).VariableWarnings, Has.One.EndsWith("mean NodeGroups__Security__KeyFile?"));
        Assert.That(Application(environment).VariableWarnings, Is.Empty);
    }

    [Test]
    public void Variables_of_others_should_get_no_warning() => Assert.That(
        Host(Variables(
            "NODEGROUPS_PORT=tcp://10.0.0.1:7400", "NODEGROUPS_SERVICE_HOST=10.0.0.1", "NODEGROUPS_SERVICE_PORT=7400",
            "NODEGROUPS_PORT_7400_TCP_ADDR=10.0.0.1", "NODEGROUPS_SEEDS_PORT=tcp://10.0.0.1:7400",
            "NODEGROUPS_NODE_SERVICE_PORT_NODES=7400", "NODEGROUPS_NODE=a:1", "NODEGROUPS_SEED=42",
            "NODEGROUPS_KEYFILE=", "NODEGROUPS_ACCEPT=1", "NODEGROUPS_CASE=1", "NODE_NAME=a")).VariableWarnings,
        Is.Empty);

    [Test]
    public void Spellings_that_differ_should_get_a_warning() => Assert.That(
        Host(Variables("NODEGROUPS_CLUSTER=a", "NodeGroups__ClusterId=b", "NODEGROUPS_NAME=a", "NodeGroups__Name=a"))
            .VariableWarnings,
        Is.EqualTo(["The environment variables NODEGROUPS_CLUSTER and NodeGroups__ClusterId have different values. Set "
            + "only one of them."]));

    [Test]
    public async Task Every_node_should_report_a_misspelt_key_variable_of_its_process()
    {
        using FakeLoggers log = new();
        using StringWriter error = new();
        using CancellationTokenSource stop = new();
        Environment.SetEnvironmentVariable("NODEGROUPS_KEYFILE", "key");
        try
        {
            await using Node node = await Node.StartAsync(new NodeOptions { LoggerFactory = log });
            await using ServiceProvider services = new ServiceCollection()
                .AddSingleton<ILoggerFactory>(log).AddNodeGroups(static _ => { }).BuildServiceProvider();
            await services.StartNodeAsync();
            await node.FlushLogAsync();
            await services.FlushLogAsync();
            await NodeHost.RunAsync(
                [],
                new NodeHostOptions
                {
                    Error = error,
                    Output = TextWriter.Null,
                    OnStart = async (hosted, _) =>
                    {
                        await ((Node)hosted).FlushLogAsync();
                        await stop.CancelAsync();
                    },
                },
                stop.Token);
        }
        finally
        {
            Environment.SetEnvironmentVariable("NODEGROUPS_KEYFILE", null);
        }

        Assert.That(
            log.Warnings.Append(error.ToString()),
            Has.Exactly(3).Contains("NODEGROUPS_KEYFILE has no effect. Did you mean NODEGROUPS_KEY_FILE?"));
    }

    [TestCase("--advertise", "")]
    [TestCase("--name", " ")]
    [TestCase("--port", "")]
    [TestCase("--cluster", "")]
    [TestCase("--seed", "")]
    [TestCase("--group", "")]
    [TestCase("--start", "")]
    [TestCase("--config", """{"advertise":"","port":null,"seeds":null,"groups":null,"name":"","stdin":null}""")]
    [TestCase("--config", """{"seeds":["",null," "],"groups":[""],"allowRemoteStop":"","startAction":""}""")]
    [TestCase("--config", """{"seeds":"","groups":""}""")]
    public void Empty_value_of_a_host_should_set_nothing(string argument, string value)
    {
        HostPlan plan = HostArguments.Read([argument, value], _ => null);

        Assert.That(Tell(plan.Options), Is.EqualTo(Tell(new NodeOptions())));
        Assert.That((plan.Groups.Count, plan.StartAction), Is.EqualTo((0, default(string))));
        Assert.That(Tell(Host(Variables(s_short), argument, value)), Is.EqualTo(Expected));
    }

    [Test]
    public void Host_should_trim_and_split_as_an_application_does() => Assert.That(
        Tell(Host([], "--config", """
            {"name":" a ","cluster":"blue\n","ip":"[10.0.0.1]","port":7400,"advertise":" a.orders","seeds":"b:1, c:2"}
            """)),
        Is.EqualTo(Expected));

    [TestCase("fd00::12:7400", true)]
    [TestCase("[fd00::12:7400]", false)]
    [TestCase("[fd00::12]:7400", false)]
    [TestCase("fd00::12:7500", false)]
    [TestCase("fd00::7400", false)]
    public void IPv6_address_that_ends_with_the_own_port_should_need_brackets(string text, bool isRefused)
    {
        NodeOptions[] all =
        [
            Application(Variables($"NODEGROUPS_ADVERTISE={text}", "NodeGroups__Listen=[::]:7400")),
            Application([], services => services.AddNodeGroups(Section($"Advertise={text}", "Listen=[::]:7400"))),
            Host([], "--advertise", text, "--port=7400"),
        ];

        Assert.That(
            all.Select(NodeOptionsValidator.Find),
            isRefused ? Has.All.One.Contains("write [fd00::12]:7400") : Is.All.Empty);
    }

    private static string Tell(NodeOptions options) =>
        $"{options.Name} {options.ClusterId} {options.Listen} {options.Advertise} {string.Join(' ', options.Seeds)}";
}
