using NodeGroups.Protocol;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests.Processes;

/// <summary>What the options of a spawn and of the parent say reaches the child.</summary>
internal sealed class LaunchOptionTests
{
    [Test]
    [Platform(Exclude = "Win")]
    public async Task Program_should_get_its_arguments_folder_and_environment()
    {
        await using MemoryCluster cluster = new();
        Node parent = await cluster.StartAsync("parent");
        NodeProcessOptions options = Shell("echo \"$0|$(pwd)|$COLOUR|${HOME-removed}\"; exit 7") with
        {
            WorkingDirectory = "/usr",
            Environment = new Dictionary<string, string?> { ["COLOUR"] = "dark green", ["HOME"] = null },
        };

        SpawnFailedException failure = Assert.ThrowsAsync<SpawnFailedException>(
            async () => await parent.SpawnAsync(options, cluster.Token))!;

        Assert.That(failure.Output, Does.Contain("two words|/usr|dark green|removed"));
        Assert.That(failure.ExitCode, Is.EqualTo(7));
    }

    [Test]
    [Platform(Exclude = "Win")]
    public async Task Output_should_be_logged_only_if_it_has_no_receiver([Values] bool hasReceiver)
    {
        await using MemoryCluster cluster = new();
        using FakeLoggers loggers = new();
        Node parent = await cluster.StartAsync("parent", options => options.LoggerFactory = loggers);
        int received = 0;
        NodeProcessOptions options = Shell("echo brewing; echo boiling >&2") with
        {
            Output = hasReceiver ? _ => Interlocked.Increment(ref received) : null,
        };

        Assert.ThrowsAsync<SpawnFailedException>(async () => await parent.SpawnAsync(options, cluster.Token));
        await parent.FlushLogAsync();

        IEnumerable<string> logged = loggers.Lines.GetSnapshot()
            .Where(static line => line.Id.Id is 1510 or 1511)
            .Select(static line => $"{line.Id.Id} {line.Message.Split(' ')[^1]}");
        Assert.That(logged, Is.EquivalentTo(hasReceiver ? [] : (string[])["1510 brewing", "1511 boiling"]));
        Assert.That(received, Is.EqualTo(hasReceiver ? 2 : 0));
    }

    [Test]
    public async Task Child_should_run_with_the_settings_of_its_parent()
    {
        await using MemoryCluster cluster = new();
        TaskCompletionSource<NodeOptions> started = new(TaskCreationOptions.RunContinuationsAsynchronously);
        NodeHostOptions host = new();
        host.StartActions["report"] = (node, _, _) =>
        {
            started.SetResult(((Node)node).Context.Options);
            return default;
        };
        Node parent = await cluster.StartAsync("parent", static options =>
        {
            options.ClusterId = "bakery";
            options.Zone = "east";
            options.Gossip = new GossipSettings { RetainedRumorsLimit = 77 };
            options.Membership = options.Membership with { ProbeInterval = TimeSpan.FromSeconds(3) };
        });

        await parent.SpawnAsync(
            new NodeProcessOptions { Launcher = NodeLaunchers.InProcess(host), StartAction = "report" }, cluster.Token);

        NodeOptions child = await started.Task;
        Assert.That(
            (child.ClusterId, child.Zone, child.Gossip.RetainedRumorsLimit, child.Membership.ProbeInterval),
            Is.EqualTo(("bakery", "east", 77, TimeSpan.FromSeconds(3))));
    }

    private static NodeProcessOptions Shell(string script) =>
        new() { FileName = "/bin/sh", Arguments = ["-c", script, "two words"] };
}
