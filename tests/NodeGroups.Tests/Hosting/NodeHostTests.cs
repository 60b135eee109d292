using System.Diagnostics;
using System.Text.Json;
using NodeGroups.Harness;
using NodeGroups.Processes;

namespace NodeGroups.Tests.Processes;

/// <summary>Stand-alone nodes.</summary>
internal sealed class NodeHostTests
{
    [Test]
    public async Task Host_should_print_one_readiness_line_and_end_gracefully()
    {
        await using SpawnFixture fixture = new();
        Node seed = await fixture.StartAsync("seed");
        using StringWriter output = new();
        using CancellationTokenSource stop = new();
        TaskCompletionSource<INode> started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        bool entered = false;
        NodeHostOptions host = new()
        {
            Output = output,
            OnStart = (node, _) =>
            {
                entered = node.Groups.Names.Contains("orders");
                started.TrySetResult(node);
                return ValueTask.CompletedTask;
            },
        };
        string orderGroup = """{"name":"orders","strategy":"push","fanout":"2"}""";
        string config = $$"""{"name":"wrong","seeds":["{{seed.Address}}"],"groups":[{{orderGroup}}]}""";
        string[] args =
        [
            "--config", config, "--name=alpha", "--group", "stock", "--ip", "0.0.0.0", "--advertise", "127.0.0.1",
            "--allow-insecure-peers",
        ];
        Task<int> running = NodeHost.RunAsync(args, host, stop.Token);
        INode node = await started.Task.WaitAsync(fixture.Token);
        await seed.All.WaitForViewAsync(view => view.Find(node.Id) is { Groups.Count: 2 }, fixture.Token);
        IGroup orders = node.Groups.Find("orders")!;
        Task<Member[]> failed = SpawnFixture.WatchFailuresAsync(seed, fixture.Token);
        await stop.CancelAsync();
        int exitCode = await running;
        string[] lines = output.ToString().Trim().Split('\n');
        using (Assert.EnterMultipleScope())
        {
            Assert.That(exitCode, Is.Zero);
            Assert.That(await failed, Is.Empty, "it has left");
            Assert.That(entered, Is.False, "it serves before it is in view of a group");
            Assert.That(node.Name, Is.EqualTo("alpha"));
            Assert.That(node.Address.Host, Is.EqualTo("127.0.0.1"));
            Assert.That($"{orders.Options.Strategy} {orders.Options.Fanout}", Is.EqualTo("push 2"));
            Assert.That(lines, Has.Length.EqualTo(1));
            Assert.That(lines[0], Does.StartWith("ready {"));
            Assert.That(
                JsonDocument.Parse(lines[0][6..]).RootElement.GetProperty("address").GetString(),
                Is.EqualTo(node.Address.ToString()));
        }
    }

    [TestCase("--help")]
    [TestCase("--prot", "1", "-h")]
    [TestCase("--help", "--config", "no such file")]
    public async Task Host_should_list_its_arguments_whatever_else_was_typed(params string[] args)
    {
        using StringWriter output = new();
        int exitCode = await NodeHost.RunAsync(args, new NodeHostOptions { Output = output });
        Assert.That((exitCode, output.ToString()), Is.EqualTo((NodeExitCode.Success, NodeHost.Usage)));
    }

    [TestCase("Unknown argument", "--prot", "1")]
    [TestCase("Unknown argument '--allow-all=1'", "--allow-all=1")]
    [TestCase("--port is given twice", "--port", "1", "--port=2")]
    [TestCase("--allow-remote-stop is given twice", "--allow-remote-stop", "--allow-remote-stop")]
    [TestCase("--port must be a whole number", "--port", "70000")]
    [TestCase("needs a value", "--seed")]
    [TestCase("--seed must be the host:port of a node, for example 10.0.0.5:7400, not 'nowhere'.", "--seed", "nowhere")]
    [TestCase("'seeds[1]' must be the host:port of a node, for example 10.0.0.5:7400, not 'x'.",
        "--config", "{\"seeds\":[\"127.0.0.1:1\",\"x\"]}")]
    [TestCase("--seed must be the host:port of a node, for example 10.0.0.5:7400, not '127.0.0.1:0'.",
        "--seed", "127.0.0.1:0")]
    [TestCase("--seed must be the host:port of a node, for example 10.0.0.5:7400, not '0.0.0.0:19501'.",
        "--seed", "0.0.0.0:19501")]
    [TestCase("--name must have 1 to 128 ASCII letters, digits, '.', '_', '-' or ':', beginning with a letter or "
        + "digit, not 'no name'.", "--name", "no name")]
    [TestCase("--name must have 1 to 128 ASCII letters", "--name", "two\nlines")]
    [TestCase("--cluster must have 1 to 128 ASCII letters", "--cluster", "a b")]
    [TestCase("or digit, not 'x y'.", "--group", "x y")]
    [TestCase("error: --group must have 1 to 128 ASCII letters", "--group", "x y")]
    [TestCase("--ip must be an IP address or a DNS name, not '[::1'.", "--ip", "[::1")]
    [TestCase("--ip must be an IP address or a DNS name, not '127.0.0.1:7'.", "--ip", "127.0.0.1:7")]
    [TestCase("--advertise must be an IP address or a DNS name, with or without a port, not 'foo:bar'.",
        "--advertise", "foo:bar")]
    [TestCase("'prot' is not a setting of --config. Valid settings are: advertise, allowInsecurePeers, allowRemoteStop",
        "--config", "{\"prot\":1}")]
    [TestCase("--config is not valid JSON: line 1, column 2, at 'bad'", "--config", "{bad")]
    [TestCase("--config is not valid JSON: line 2, column 8, at the end of the line", "--config", "{\n\"port\":")]
    [TestCase("'port' must be a whole number from 0 to 65535, not 'x'", "--config", "{\"port\":\"x\"}")]
    [TestCase("'nome' is not a setting of groups[1]. Valid settings are: name, strategy, fanout",
        "--config", "{\"groups\":[\"a\",{\"nome\":\"b\"}]}")]
    [TestCase("'port' is given twice", "--config", "{\"port\":0,\"seeds\":[],\"port\":5}")]
    [TestCase("'fanout' is given twice in groups[1]",
        "--config", "{\"groups\":[\"a\",{\"name\":\"b\",\"fanout\":\"1\",\"fanout\":\"2\"}]}")]
    [TestCase("cannot be read", "--config", "/no/such/file.json")]
    [TestCase("must be JSON or the path of a JSON file, not ''", "--config", "")]
    [TestCase("must be JSON or the path of a JSON file, not '/'", "--config", "/")]
    [TestCase("'--config' must be an object", "--config", "[]")]
    [TestCase("--start needs an action", "--start", "=5")]
    [TestCase("watch or ignore", "--stdin", "perhaps")]
    [TestCase("--advertise 0.0.0.0:7 is a wildcard address, which other nodes cannot connect to. Pass a specific "
        + "address as --advertise HOST[:PORT]",
        "--ip", "0.0.0.0", "--advertise", "0.0.0.0:7")]
    [TestCase("--allow-remote-stop takes no value", "--allow-remote-stop=false")]
    [TestCase("'groups' must be a list", "--config", "{\"groups\":1}", "--group", "a")]
    [TestCase("'groups[0]' must be a single value, not a list", "--config", "{\"groups\":[[]]}")]
    [TestCase("'seeds' must be a list", "--config", "{\"seeds\":{}}")]
    [TestCase("'ip' must be a single value, not a list", "--config", "{\"ip\":[]}")]
    [TestCase("'port' must be a whole number from 0 to 65535, not '70000'", "--config", "{\"port\":70000}")]
    [TestCase("'joinTimeoutSeconds' must be a whole number from 1 to", "--config", "{\"joinTimeoutSeconds\":0}")]
    [TestCase("The options of the group 'g' are not valid: 'x' is not a valid fan-out. Use a count (such as 3), a "
        + "formula (log or log+2), or a reliability (such as 0.999).",
        "--config", "{\"groups\":[{\"name\":\"g\",\"fanout\":\"x\"}]}")]
    [TestCase("The options of the group 'g' are not valid: The gossip strategy 'x' is not registered. Available strategies: "
        + "antientropy, auto, broadcast, plumtree, push, push-forever, pushpull, ring, rumor, tree. Add a custom "
        + "strategy to NodeOptions.Strategies on every node.",
        "--config", "{\"groups\":[{\"name\":\"g\",\"strategy\":\"x\"}]}")]
    [TestCase("The group 'all' is built in", "--group", "all")]
    [TestCase("'port' must be a whole number", "--config", "{\"advertise\":\"127.0.0.1\",\"port\":\"x\"}")]
    public async Task Bad_argument_should_print_the_usage_and_exit_with_2(string problem, params string[] args)
    {
        using StringWriter error = new();
        int exitCode = await NodeHost.RunAsync(args, new NodeHostOptions { Error = error });
        using (Assert.EnterMultipleScope())
        {
            Assert.That(exitCode, Is.EqualTo(NodeExitCode.Usage));
            Assert.That(error.ToString(), Does.StartWith("Options: --ip").And.Contain("Run with --help"));
            Assert.That(error.ToString().TrimEnd().Split('\n')[^1], Does.StartWith("error: ").And.Contain(problem));
            Assert.That(error.ToString(), Does.Not.Contain("(Parameter"));
        }
    }

    [TestCase("--bogus 2>/dev/full", NodeExitCode.Usage)]
    [TestCase("--bogus 2>&-", NodeExitCode.Usage)]
    [TestCase("--create-key >/dev/full 2>/dev/full", NodeExitCode.Failure)]
    [Platform("Linux")]
    [Category("Slow")]
    public async Task Exit_code_should_tell_an_error_that_cannot_be_written(string arguments, int exitCode)
    {
        string host = Path.Combine(AppContext.BaseDirectory, "nodegroups-node");
        using Process process = OwnedProcess.Launch("sh", ["-c", $"exec \"$0\" {arguments}", host]);

        await process.WaitForExitAsync();

        Assert.That(process.ExitCode, Is.EqualTo(exitCode));
    }

    [Test]
    public void Group_given_several_times_should_be_joined_once_with_its_first_options()
    {
        const string Config = """{"groups":[{"name":"g","strategy":"push"}]}""";
        HostPlan plan = HostArguments.Read(["--config", Config, "--group", "g", "--group=h", "--group=h"]);
        Assert.That(plan.Groups.Select(group => group.Name.Value), Is.EqualTo(new[] { "g", "h" }));
        plan.Options.Strategies.Add(GossipStrategies.Push(Fanout.Constant(2)));
        Assert.That($"{plan.Read(plan.Groups[0]).Strategy}", Is.EqualTo("push(fanout=2)"), "the program's own");
    }

    [Test]
    public async Task Program_started_by_a_person_as_a_child_should_report_it_on_standard_error()
    {
        await using SpawnFixture fixture = new();
        ProcessStartInfo start = new(Path.Combine(AppContext.BaseDirectory, "nodegroups-node"), ["--spawned"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using Process process = OwnedProcess.Launch(start);
        process.StandardInput.Close();
        string error = await process.StandardError.ReadToEndAsync(fixture.Token);
        await process.WaitForExitAsync(fixture.Token);
        Assert.That(error, Does.Contain("only for programs that a parent node starts"));
        Assert.That(process.ExitCode, Is.EqualTo(NodeExitCode.StartRefused));
    }

    [Test]
    public async Task Host_whose_watched_input_has_ended_before_it_is_ready_should_report_it()
    {
        await using SpawnFixture fixture = new();

        // Nobody answers there, so the node is not up before the end is noticed.
        string[] args = ["--stdin", "watch", "--seed", "127.0.0.1:1", "--join-timeout", "600"];
        ProcessStartInfo start = new(Path.Combine(AppContext.BaseDirectory, "nodegroups-node"), args)
        {
            RedirectStandardInput = true,
            RedirectStandardError = true,
        };
        using Process process = OwnedProcess.Launch(start);
        process.StandardInput.Close();
        string error = await process.StandardError.ReadToEndAsync(fixture.Token);
        await process.WaitForExitAsync(fixture.Token);
        Assert.That(error, Does.Contain("error: Standard input was closed before the node was ready"));
        Assert.That(process.ExitCode, Is.EqualTo(NodeExitCode.Failure));
    }

    [Test]
    public async Task Each_failure_to_start_should_have_its_exit_code()
    {
        await using SpawnFixture fixture = new();
        Node other = await fixture.StartAsync();
        using StringWriter error = new();
        NodeHostOptions host = new()
        {
            Error = error,
            StartActions = { ["throw"] = (_, _, _) => throw new InvalidOperationException("no stock") },
        };
        using (Assert.EnterMultipleScope())
        {
            Assert.That(await RunAsync("--port", $"{other.Address.Port}"), Is.EqualTo(NodeExitCode.AddressUnavailable));
            Assert.That(
                await RunAsync("--seed", $"{other.Address}", "--cluster", "else", "--join-timeout", "1"),
                Is.EqualTo(NodeExitCode.JoinFailed));
            Assert.That(await RunAsync("--start", "throw"), Is.EqualTo(NodeExitCode.StartActionFailed));
            Assert.That(await RunAsync("--start", "other"), Is.EqualTo(NodeExitCode.StartRefused));
            Assert.That(error.ToString(), Does.Contain("in use").And.Contain("no stock").And.Contain("'other'"));
        }

        Task<int> RunAsync(params string[] args) => NodeHost.RunAsync(args, host);
    }

    [Test]
    public async Task Unforeseen_error_should_be_reported_by_its_innermost_cause()
    {
        using StringWriter error = new();
        NodeHostOptions host = new()
        {
            Error = error,
            Configure = _ => throw new TypeInitializationException("Engine", new IOException("no descriptor")),
        };
        Assert.That(await NodeHost.RunAsync([], host), Is.EqualTo(NodeExitCode.Failure));
        Assert.That(error.ToString().TrimEnd().Split('\n')[^1], Is.EqualTo("error: IOException: no descriptor"));
    }

    [Test]
    [Platform("Linux,MacOsX", Reason = "There are no such signals elsewhere.")]
    [Category("Slow")]
    public async Task Host_process_should_leave_and_exit_with_0_on_a_signal_or_at_the_end_of_its_input()
    {
        await using SpawnFixture fixture = new();
        Node seed = await fixture.StartAsync("seed");
        using Process signalled = StartHost(seed, "--name", "signalled");
        using Process watching = StartHost(seed, "--name", "watching", "--stdin", "watch");
        await seed.All.WaitForMembersAsync(3, fixture.Token);

        // The seed sees a host before that has heard whom it has joined; only then it can tell that it leaves.
        await signalled.StandardOutput.ReadLineAsync(fixture.Token);
        await watching.StandardOutput.ReadLineAsync(fixture.Token);
        Task<Member[]> failed = SpawnFixture.WatchFailuresAsync(seed, fixture.Token);
        ProcessSignals.Terminate(signalled.Id);
        watching.StandardInput.Close();
        Assert.That(await failed, Is.Empty, "they have left");
        await signalled.WaitForExitAsync(fixture.Token);
        await watching.WaitForExitAsync(fixture.Token);
        Assert.That(new[] { signalled.ExitCode, watching.ExitCode }, Is.All.Zero);
    }

    [Test]
    [Platform("Linux", Reason = "There is no list of ignored signals elsewhere.")]
    [Category("Slow")]
    public async Task Host_process_should_leave_when_its_terminal_is_closed_unless_it_was_started_to_stay()
    {
        await using SpawnFixture fixture = new();
        if (IgnoresClosedTerminal(Environment.ProcessId))
        {
            Assert.Ignore("These tests were started to stay, and so are the hosts that they start.");
        }

        Node seed = await fixture.StartAsync("seed");
        using Process host = StartHost(seed, "--name", "host");
        string[] staying = ["-c", "trap '' HUP; exec \"$0\" --seed \"$1\"", HostFile, $"{seed.Address}"];
        using Process stays = OwnedProcess.Launch(
            new ProcessStartInfo("sh", staying) { RedirectStandardOutput = true });
        await host.StandardOutput.ReadLineAsync(fixture.Token);
        await stays.StandardOutput.ReadLineAsync(fixture.Token);
        Assert.That(IgnoresClosedTerminal(stays.Id));
        ProcessSignals.Terminate(stays.Id);
        await stays.WaitForExitAsync(fixture.Token);
        await seed.All.WaitForViewAsync(view => view.Members.Count == 2, fixture.Token);
        Task<Member[]> failed = SpawnFixture.WatchFailuresAsync(seed, fixture.Token);
        ProcessSignals.HangUp(host.Id);
        Assert.That(await failed, Is.Empty, "it has left");
        await host.WaitForExitAsync(fixture.Token);
        Assert.That(host.ExitCode, Is.Zero);
    }

    private static string HostFile => Path.Combine(AppContext.BaseDirectory, "nodegroups-node");

    /// <summary>The last of the hexadecimal digits has a bit for SIGHUP, the first signal.</summary>
    private static bool IgnoresClosedTerminal(int processId)
    {
        string ignored = File.ReadLines($"/proc/{processId}/status")
            .First(line => line.StartsWith("SigIgn:", StringComparison.Ordinal));
        return (Convert.ToInt32(ignored[^1..], 16) & 1) != 0;
    }

    private static Process StartHost(Node seed, params string[] args) =>
        OwnedProcess.Launch(new ProcessStartInfo(HostFile, [.. args, "--seed", $"{seed.Address}"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        });
}
