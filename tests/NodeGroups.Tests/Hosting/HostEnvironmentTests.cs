using NodeGroups.Processes;

namespace NodeGroups.Tests.Processes;

/// <summary>The environment of a stand-alone host.</summary>
internal sealed class HostEnvironmentTests
{
    private static readonly Dictionary<string, string> s_environment = new()
    {
        ["NODEGROUPS_NAME"] = "orders-1",
        ["NODEGROUPS_CLUSTER"] = " blue ",
        ["NODEGROUPS_LISTEN"] = "[::1]:7400",
        ["NODEGROUPS_ADVERTISE"] = "orders-1.orders",
        ["NODEGROUPS_SEEDS"] = "10.0.0.5:7400, 10.0.0.6:7400",
    };

    [Test]
    public void Environment_should_override_the_configuration() => Assert.That(
        Read("--config", """{"name":"file","seeds":["10.0.0.4:1"],"ip":"127.0.0.1","port":1}"""),
        Is.EqualTo("orders-1 blue [::1]:7400 orders-1.orders:0 10.0.0.5:7400 10.0.0.6:7400"));

    [Test]
    public void Arguments_should_override_the_environment() => Assert.That(
        Read("--name", "typed", "--cluster=green", "--port", "7500", "--advertise", "a:1", "--seed", "10.0.0.7:7400"),
        Is.EqualTo("typed green [::1]:7500 a:1 10.0.0.7:7400"));

    [Test]
    public void Empty_text_should_count_as_none() => Assert.That(
        HostArguments.Read(["--name", "typed"], _ => " ").Options.Seeds, Is.Empty);

    [TestCase("NODEGROUPS_NAME", "a b", "NODEGROUPS_NAME must have")]
    [TestCase("NODEGROUPS_LISTEN", "7400",
        "NODEGROUPS_LISTEN must be host:port, for example 0.0.0.0:7400, not '7400'.")]
    [TestCase("NODEGROUPS_SEEDS", "a:1,b",
        "NODEGROUPS_SEEDS must be the host:port of a node, for example 10.0.0.5:7400, not 'b'.")]
    [TestCase("NODEGROUPS_ALLOW_INSECURE_PEERS", "maybe", "NODEGROUPS_ALLOW_INSECURE_PEERS must be true or false")]
    [TestCase("NODEGROUPS_ADVERTISE", "a:b", "NODEGROUPS_ADVERTISE must be an IP address or a DNS name")]
    public void Mistake_should_be_reported_with_its_variable(string variable, string text, string problem) =>
        Assert.That(
            () => HostArguments.Read([], name => name == variable ? text : null),
            Throws.TypeOf<HostStartException>().With.Message.StartsWith(problem));

    [TestCase("false", "--config", """{"allowInsecurePeers":true}""", false)]
    [TestCase("true", "--config", """{"allowInsecurePeers":false}""", true)]
    [TestCase(null, "--config", """{"allowInsecurePeers":true}""", true)]
    [TestCase("false", "--name=typed", "--allow-insecure-peers", true)]
    public void Environment_should_decide_on_insecure_peers_between_configuration_and_arguments(
        string? value, string first, string second, bool allows) =>
        Assert.That(
            HostArguments.Read([first, second], name => name == "NODEGROUPS_ALLOW_INSECURE_PEERS" ? value : null)
                .Options.AllowsInsecurePeers,
            Is.EqualTo(allows));

    [TestCase("NODEGROUPS_NAME")]
    [TestCase("NODEGROUPS_SEEDS")]
    public void Key_in_a_variable_that_logs_show_should_be_refused_without_it(string variable)
    {
        string key = ClusterSecurity.CreateKey();

        Assert.That(
            () => HostArguments.Read([], name => name == variable ? key : null),
            Throws.TypeOf<HostStartException>().With.Message.StartsWith($"{variable} contains a cluster key")
                .And.Message.Not.Contains(key));
    }

    [Test]
    public void Other_settings_should_reach_the_node()
    {
        NodeOptions options = HostArguments
            .Read(["--minimum-members", "3", "--allow-insecure-peers", "--ready-file=/tmp/r"], _ => null)
            .Options;
        Assert.That(
            (options.MinimumMembers, options.AllowsInsecurePeers, options.ReadyFile), Is.EqualTo((3, true, "/tmp/r")));
    }

    private static string Read(params string[] args)
    {
        NodeOptions options = HostArguments.Read(args, s_environment.GetValueOrDefault).Options;
        return $"{options.Name} {options.ClusterId} {options.Listen} {options.Advertise} "
            + string.Join(' ', options.Seeds);
    }
}
