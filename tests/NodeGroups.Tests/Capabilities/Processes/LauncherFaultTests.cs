using NodeGroups.Tests.Values;

namespace NodeGroups.Tests.Processes;

/// <summary>Launchers of the application that fail in odd ways.</summary>
internal sealed class LauncherFaultTests
{
    [TestCase(true, nameof(MuteException))]
    [TestCase(false, "returned null")]
    public async Task Spawn_should_report_what_a_launcher_did(bool throws, string text)
    {
        await using MemoryCluster cluster = new();
        Node parent = await cluster.StartAsync("parent");
        NodeProcessOptions options = new() { Launcher = new OddLauncher(throws) };
        SpawnFailedException? failure = Assert.ThrowsAsync<SpawnFailedException>(
            async () => await parent.SpawnAsync(options, cluster.Token));
        Assert.That(failure!.Failure, Is.EqualTo(SpawnFailure.LaunchFailed));
        Assert.That(failure.Message, Does.Contain(text));
    }

    private sealed class OddLauncher(bool throws) : INodeLauncher
    {
        public ValueTask<LaunchedNode> LaunchAsync(NodeLaunch launch, CancellationToken cancellationToken = default) =>
            throws ? throw new MuteException() : ValueTask.FromResult<LaunchedNode>(null!);
    }
}
