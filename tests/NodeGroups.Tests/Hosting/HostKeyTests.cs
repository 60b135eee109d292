namespace NodeGroups.Tests.Processes;

/// <summary>The cluster key on the command line of a host.</summary>
[NonParallelizable]
internal sealed class HostKeyTests
{
    private static readonly string s_key = ClusterSecurity.CreateKey();

    /// <summary>For <c>--create-key > file</c>.</summary>
    [Test]
    public async Task Host_should_print_a_new_key_alone()
    {
        using StringWriter output = new();
        int exitCode = await NodeHost.RunAsync(["--create-key"], new NodeHostOptions { Output = output });

        Assert.That(exitCode, Is.Zero);
        Assert.That(output.ToString(), Is.EqualTo(output.ToString().Trim() + Environment.NewLine));
        Assert.That(() => ClusterSecurity.FromKey(output.ToString().TrimEnd()), Throws.Nothing);
    }

    [TestCase("nodegroups-node", "run --create-key >out", "600", "ngkey1_")]
    [TestCase("nodegroups-node", ": >out; run --create-key 1<out || test $? = 1", "600", "")]
    [TestCase("nodegroups-node", "run --help >out", "644", "Runs a node")]
    [TestCase("nodegroups-testchild", "run key-for-own-writer >out", "644", "")]
    [Platform("Linux")]
    [Category("Slow")]
    public async Task Host_should_restrict_only_a_file_that_gets_the_new_key(
        string program, string script, string mode, string start)
    {
        RedirectedOutput output = await RedirectedOutput.OfAsync(
            $"umask 022; {script}", Path.Combine(AppContext.BaseDirectory, $"{program}.dll"));

        Assert.That(output.Mode, Is.EqualTo(mode));
        Assert.That(output.Text, Does.StartWith(start));
    }

    /// <summary>Applications read these variables, and a host may take the place of one.</summary>
    [TestCase("NodeGroups__Security__KeyFile", "missing.key", "missing.key")]
    [TestCase("NODEGROUPS__SECURITY__KEYFILES", "missing.key", "Security:KEYFILES is not a setting")]
    [TestCase("NodeGroups__Security__Key", "", "NodeGroups:Security:Key is empty")]
    [TestCase("NODEGROUPS_KEY", "", "NODEGROUPS_KEY is empty")]
    public async Task Key_of_the_environment_should_be_used(string variable, string value, string problem)
    {
        using CancellationTokenSource safety = new(TimeSpan.FromSeconds(30));
        using StringWriter output = new();
        using StringWriter error = new();
        Environment.SetEnvironmentVariable(variable, value);
        int exitCode;
        try
        {
            exitCode =
                await NodeHost.RunAsync([], new NodeHostOptions { Output = output, Error = error }, safety.Token);
        }
        finally
        {
            Environment.SetEnvironmentVariable(variable, null);
        }

        Assert.That(exitCode, Is.EqualTo(NodeExitCode.Usage));
        Assert.That(error.ToString(), Does.StartWith("error: ").And.Contain(problem));
    }

    [Test]
    public async Task Bad_key_file_should_be_the_only_thing_reported()
    {
        using StringWriter error = new();
        int exitCode =
            await NodeHost.RunAsync(["--key-file", "/no/such/file.key"], new NodeHostOptions { Error = error });

        Assert.That(exitCode, Is.EqualTo(NodeExitCode.Usage));
        Assert.That(error.ToString(), Does.StartWith("error: The keys or certificates cannot be used: "));
    }

    [TestCase("--create-key must be the only argument", "--create-key", "--port", "1")]
    [TestCase("--create-key must be the only argument", "--create-key=file")]
    [TestCase("Do not pass a cluster key as an argument", "--key=KEY")]
    [TestCase("Do not pass a cluster key as an argument", "KEY")]
    [TestCase("Do not pass a cluster key as an argument", "--key-file", "KEY")]
    [TestCase("Do not pass a cluster key as an argument", "--name", "KEY")]
    [TestCase("Do not pass a cluster key as an argument", "--seed=KEY")]
    [TestCase(".tmp contains a cluster key", "--config", "file")]
    public async Task Key_in_the_wrong_place_should_be_refused_without_it(string problem, params string[] args)
    {
        using StringWriter error = new();
        string file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, $$"""{"name":"{{s_key}}"}""");
        string[] typed =
            [.. args.Select(one => one == "file" ? file : one.Replace("KEY", s_key, StringComparison.Ordinal))];
        int exitCode = await NodeHost.RunAsync(typed, new NodeHostOptions { Error = error });
        File.Delete(file);

        Assert.That(exitCode, Is.EqualTo(NodeExitCode.Usage));
        Assert.That(error.ToString(), Does.Contain(problem).And.Not.Contain(s_key));
    }
}
