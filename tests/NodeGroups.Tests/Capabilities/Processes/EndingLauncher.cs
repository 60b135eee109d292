namespace NodeGroups.Tests.Processes;

/// <summary>Starts children as another launcher does, by default inside this process, and runs something when one is
/// killed and before its parent hears that it has ended.</summary>
internal sealed class EndingLauncher(Action? onExit = null, Action? onKill = null, INodeLauncher? inner = null)
    : INodeLauncher
{
    private readonly INodeLauncher _inner = inner ?? NodeLaunchers.InProcess();

    public async ValueTask<LaunchedNode> LaunchAsync(
        NodeLaunch launch, CancellationToken cancellationToken = default) =>
        new Ending(await _inner.LaunchAsync(launch, cancellationToken), onExit, onKill);

    private sealed class Ending(LaunchedNode inner, Action? onExit, Action? onKill) : LaunchedNode
    {
        public override Stream Input => inner.Input;

        public override Stream Output => inner.Output;

        public override Task<int> Exited { get; } = ExitAsync(inner, onExit);

        public override void Kill()
        {
            onKill?.Invoke();
            inner.Kill();
        }

        public override ValueTask DisposeAsync() => inner.DisposeAsync();

        private static async Task<int> ExitAsync(LaunchedNode inner, Action? onExit)
        {
            int code = await inner.Exited;
            onExit?.Invoke();
            return code;
        }
    }
}
