using System.IO.Pipelines;
using NodeGroups.Runtime;

namespace NodeGroups.Processes;

/// <summary>
/// Runs a child node inside the parent's process. The child runs the same code as in its own process, but communicates
/// over in-memory pipes.
/// </summary>
internal sealed class InProcessLauncher(NodeHostOptions host) : INodeLauncher
{
    public ValueTask<LaunchedNode> LaunchAsync(NodeLaunch launch, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(launch);
        cancellationToken.ThrowIfCancellationRequested();
        Pipe input = new();
        Pipe output = new();
        NodeOptions parent = launch.Parent;
        ChildSession session = new(input.Reader.AsStream(), output.Writer.AsStream(), host, options =>
        {
            options.TransportFactory = parent.TransportFactory;
            options.TimeProvider = parent.TimeProvider;
            options.LoggerFactory = NodeLoggerFactory.Unwrap(parent.LoggerFactory);
            foreach (GossipStrategy strategy in parent.Strategies)
            {
                options.Strategies.Add(strategy);
            }
        });
        return new(new LaunchedSession(session, input.Writer.AsStream(), output.Reader.AsStream()));
    }

    private sealed class LaunchedSession(ChildSession session, Stream input, Stream output) : LaunchedNode
    {
        public override Stream Input => input;

        public override Stream Output => output;

        public override Task<int> Exited { get; } =
            Background.Run(() => session.RunAsync(CancellationToken.None));

        public override void Kill() => session.Abort();

        public override async ValueTask DisposeAsync()
        {
            Kill();
            await Exited.ConfigureAwait(false);
            await input.DisposeAsync().ConfigureAwait(false);
            await output.DisposeAsync().ConfigureAwait(false);
            session.Dispose();
        }
    }
}
