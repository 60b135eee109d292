namespace NodeGroups.Tests.Processes;

/// <summary>Children whose end the system never reports.</summary>
[Category("Slow")]
internal sealed class LostChildTests
{
    [Test]
    public async Task Stop_should_not_wait_for_good_for_a_killed_child()
    {
        await using SpawnFixture fixture = new();
        Node parent = await fixture.StartWithAsync(new LosingLauncher());
        NodeProcess child = await parent.SpawnAsync(cancellationToken: fixture.Token);
        NodeStopResult result = await child.StopAsync(TimeSpan.Zero, fixture.Token);
        Assert.That(result, Is.EqualTo(new NodeStopResult(NodeExitCode.Killed, Forced: true)));
        await parent.DisposeAsync().AsTask().WaitAsync(fixture.Token);
    }

    private sealed class LosingLauncher : INodeLauncher
    {
        private readonly INodeLauncher _inner = NodeLaunchers.InProcess();

        public async ValueTask<LaunchedNode> LaunchAsync(
            NodeLaunch launch, CancellationToken cancellationToken = default) =>
            new Lost(await _inner.LaunchAsync(launch, cancellationToken));
    }

    private sealed class Lost(LaunchedNode inner) : LaunchedNode
    {
        public override Stream Input => inner.Input;

        public override Stream Output => inner.Output;

        public override Task<int> Exited { get; } = new TaskCompletionSource<int>().Task;

        public override void Kill() => inner.Kill();

        public override ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
