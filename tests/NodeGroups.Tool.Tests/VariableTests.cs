namespace NodeGroups.Tool.Tests;

/// <summary>The command works in the environment of a node.</summary>
internal sealed class VariableTests
{
    private static readonly string s_key = ClusterSecurity.CreateKey();

    [TestCase("NODEGROUPS_CLUSTER", "NODEGROUPS_LISTEN", "NODEGROUPS_KEY", "NODEGROUPS_KEY_FILE")]
    [TestCase("NodeGroups__ClusterId", "NodeGroups__Listen", "NodeGroups__Security__Key", "NODEGROUPS_KEY")]
    public async Task Command_should_reach_the_node_whose_variables_it_has(
        string cluster, string listen, string key, string empty)
    {
        await using Node node =
            await Node.StartAsync(new NodeOptions { ClusterId = "blue", Security = ClusterSecurity.FromKey(s_key) });
        Dictionary<string, string> environment = new()
        {
            [cluster] = "blue",
            [listen] = $"0.0.0.0:{node.Address.Port}",
            [key] = s_key,
            [empty] = "",
        };

        ToolRun run = await ToolRun.OfAsync(environment, "status", "--key-file=", "--cluster=", "--node=");
        ToolRun other = await ToolRun.OfAsync(environment, "status", "--cluster=green");

        Assert.That((run.ExitCode, run.Error), Is.EqualTo((0, "")));
        Assert.That(other.ExitCode, Is.EqualTo(4), "Arguments win.");
    }

    [TestCase("NodeGroups__Security__Key", "", "NodeGroups:Security:Key is empty")]
    [TestCase("NodeGroups__Security__CertificateFile", "a.crt", "has CertificateFile. Set either")]
    [TestCase("NODEGROUPS_CLUSTER", "a b", "NODEGROUPS_CLUSTER must be a name")]
    public async Task Wrong_variable_should_be_named(string variable, string value, string problem)
    {
        await using Node node = await Node.StartAsync(new NodeOptions());
        ToolRun run = await ToolRun.OfAsync(
            new Dictionary<string, string> { [variable] = value }, "status", $"--node={node.Address}");

        Assert.That(run.ExitCode, Is.EqualTo(2));
        Assert.That(run.Error, Does.Contain(problem));
    }

    [Test]
    [NonParallelizable]
    public async Task Near_miss_should_get_a_warning()
    {
        const string Variable = "NODEGROUPS_KEYFILE";
        Environment.SetEnvironmentVariable(Variable, "a.key");
        try
        {
            ToolRun run = await ToolRun.OfAsync(new Dictionary<string, string> { [Variable] = "a.key" }, "key", "new");

            Assert.That(run.Error, Does.StartWith("warning: ").And.Contain("Did you mean NODEGROUPS_KEY_FILE?"));
            Assert.That((run.ExitCode, run.Lines.Length), Is.EqualTo((0, 1)));
        }
        finally
        {
            Environment.SetEnvironmentVariable(Variable, null);
        }
    }
}
