using System.Diagnostics;
using NodeGroups.Harness;
using NodeGroups.Processes;

namespace NodeGroups.Tests.Processes;

/// <summary>The steps of a host's start, and what is left when one of them fails.</summary>
internal sealed class HostStartTests
{
    [Test]
    public void Null_arguments_should_be_refused_by_name() => Assert.That(
        () => NodeHost.IsSpawned(null!), Throws.ArgumentNullException.With.Property("ParamName").EqualTo("args"));

    [Test]
    public async Task Host_should_run_the_function_that_it_is_given_in_place_of_options()
    {
        using CancellationTokenSource stop = new(TimeSpan.FromMinutes(1));
        string? name = null;
        int exitCode = await NodeHost.RunAsync(
            ["--name", "alpha"],
            async (node, _) =>
            {
                name = node.Name;
                await stop.CancelAsync();
            },
            stop.Token);
        Assert.That((exitCode, name), Is.EqualTo((NodeExitCode.Success, "alpha")));
    }

    [TestCase("none")]
    [TestCase("bake, brew", "bake", "brew")]
    public async Task Unknown_start_action_should_be_refused_with_the_known_ones(string known, params string[] names)
    {
        NodeHostOptions host = new();
        foreach (string name in names)
        {
            host.StartActions[name] = static (_, _, _) => default;
        }

        (int exitCode, string error) = await FailAsync(host, "--start", "boil");
        Assert.That(exitCode, Is.EqualTo(NodeExitCode.StartRefused));
        Assert.That(
            error,
            Is.EqualTo($"error: This program has no start action named 'boil'. Available start actions: {known}."));
    }

    [Test]
    public async Task Host_should_stop_its_node_when_the_ready_file_cannot_be_written()
    {
        using TemporaryFolder folder = new();
        INode? started = null;
        NodeHostOptions host = new()
        {
            OnStart = (node, _) =>
            {
                started = node;
                Directory.CreateDirectory(folder.Path("ready"));
                return default;
            },
        };
        (int exitCode, string error) = await FailAsync(host, "--ready-file", folder.Path("ready"));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(exitCode, Is.EqualTo(NodeExitCode.Usage));
            Assert.That(error, Does.StartWith("error: ReadyFile cannot be used: "));
            Assert.That(started!.Stopped.IsCompleted);
        }
    }

    [Test]
    public async Task Host_should_stop_its_node_when_its_action_has_defined_a_group_that_it_has_to_join()
    {
        INode? started = null;
        NodeHostOptions host = new()
        {
            OnStart = (node, _) =>
            {
                started = node;
                node.Groups.Put("orders", [node.Address]);
                return default;
            },
        };
        (int exitCode, string error) = await FailAsync(host, "--group", "orders");
        using (Assert.EnterMultipleScope())
        {
            Assert.That(exitCode, Is.EqualTo(NodeExitCode.StartActionFailed));
            Assert.That(error, Does.StartWith("error: The group 'orders' is a defined group on this node"));
            Assert.That(started!.Stopped.IsCompleted);
        }
    }

    [Test]
    public async Task Start_should_fail_when_a_group_has_a_member_that_is_nowhere()
    {
        await using MemoryCluster cluster = new();
        GroupStart group = new("shards", new GroupOptionsData("push", "", "2"), [NodeAddress.Loopback(0)]);
        HostPlan plan = new(cluster.Options("child"), [group], StartAction: null, StartArgument: null);
        HostStartException? failure = Assert.ThrowsAsync<HostStartException>(
            () => HostStart.StartAsync(plan, new NodeHostOptions(), prepare: null, cluster.Token));
        Assert.That(failure!.ExitCode, Is.EqualTo(NodeExitCode.Usage));
        Assert.That(failure.Message, Does.StartWith("Could not join the group 'shards': "));
    }

    [Test]
    [Platform("Linux", Reason = "Elsewhere script has other options.")]
    [Category("Slow")]
    public async Task Program_started_in_a_terminal_as_a_child_should_report_it_without_waiting_for_input()
    {
        await using SpawnFixture fixture = new();
        ProcessStartInfo start = new("script", ["-qec", "exec \"$CHILD\" --spawned", "/dev/null"])
        {
            Environment = { ["CHILD"] = SpawnFixture.ChildFile, ["SHELL"] = "/bin/sh" },
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        using Process terminal = OwnedProcess.Launch(start);
        string shown = await terminal.StandardOutput.ReadToEndAsync(fixture.Token);
        await terminal.WaitForExitAsync(fixture.Token);
        Assert.That(shown, Does.Contain($"error: {ChildSession.NoParentError}"));
        Assert.That(terminal.ExitCode, Is.EqualTo(NodeExitCode.StartRefused));
    }

    /// <summary>Runs a host, and gets its exit code and its last line on standard error.</summary>
    private static async Task<(int ExitCode, string Error)> FailAsync(NodeHostOptions host, params string[] args)
    {
        using CancellationTokenSource safety = new(TimeSpan.FromMinutes(1));
        using StringWriter error = new();
        host.Error = error;
        int exitCode = await NodeHost.RunAsync(args, host, safety.Token);
        return (exitCode, error.ToString().TrimEnd().Split('\n')[^1]);
    }
}
