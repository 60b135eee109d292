using System.Diagnostics;
using Cluster.Nodes;
using Cluster.Reports;
using NodeGroups;
using NodeGroups.Protocol;

namespace Cluster.Phases;

/// <summary>
/// Starts the nodes in parallel. In one process, the first node is the seed node of the others. Child processes are
/// started by a coordinator node, which is not measured.
/// </summary>
internal static class LaunchPhase
{
    private static readonly TimeSpan Slack = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan SlowConnection = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan ShortIdleTime = TimeSpan.FromSeconds(30);

    public static async Task<LaunchReport> RunAsync(RunContext context, CancellationToken cancellationToken)
    {
        int count = context.Arguments.Nodes;
        using IDisposable step = context.Log.Begin($"Launching {count} nodes");
        long start = Stopwatch.GetTimestamp();
        IReadOnlyList<double> times = [];
        await PhaseTimeout.RunAsync(LimitOf(count) + Slack, LaunchAsync, cancellationToken);
        double total = Statistics.MillisecondsSince(start);
        context.Log.Done($"{count} nodes launched in {total:F0} ms");
        NodeStatus status = context.Coordinator?.GetStatus() ?? ((InProcessNode)context.Nodes[0]).Status;
        return new LaunchReport(Statistics.Round(total), Statistics.Percentile(times, 0.5), status.AcceptedKeys[0]);

        async Task LaunchAsync(CancellationToken token) =>
            times = context.Arguments.Mode == ClusterMode.InProcess
                ? await StartHereAsync(context, token)
                : await SpawnAsync(context, token);
    }

    /// <summary>Starts a node in this process, and adds it to the nodes of the run.</summary>
    public static async Task<InProcessNode> StartNodeAsync(
        RunContext context, int index, NodeAddress? seed, CancellationToken cancellationToken)
    {
        NodeConfig config = CreateConfig(context, index, coordinators: 0);
        NodeOptions options = new()
        {
            Name = config.Name,
            ClusterId = context.ClusterId,
            Security = context.Security,
            RandomSeed = SeedOf(context, index),
        };
        if (context.Arguments.HasSlowerTimes)
        {
            options.Membership = new() { ProbeInterval = TimeSpan.FromSeconds(5) };
            options.Transport = new() { DialTimeout = SlowConnection, HandshakeTimeout = SlowConnection };
        }

        if (context.AreDescriptorsScarce)
        {
            options.Transport = options.Transport with { IdleTimeout = ShortIdleTime };
        }

        if (seed is { } address)
        {
            // Use a host name, as most deployments do.
            options.Seeds.Add(new NodeAddress("localhost", address.Port));
        }

        if (context.Arguments.Tags)
        {
            options.Tags["zone"] = $"zone-{index % 3}";
        }

        InProcessNode node = await InProcessNode.StartAsync(config, options, cancellationToken);
        lock (context.Nodes)
        {
            context.Nodes.Add(node);
        }

        return node;
    }

    private static async Task<IReadOnlyList<double>> StartHereAsync(
        RunContext context, CancellationToken cancellationToken)
    {
        List<double> times = [];
        InProcessNode first = await StartAsync(0, null);
        try
        {
            await Task.WhenAll(
                Enumerable.Range(1, context.Arguments.Nodes - 1).Select(i => StartAsync(i, first.Address)));
        }
        finally
        {
            context.Nodes.Sort((left, right) => left.Index.CompareTo(right.Index));
        }

        return times;

        async Task<InProcessNode> StartAsync(int index, NodeAddress? seed)
        {
            long start = Stopwatch.GetTimestamp();
            InProcessNode node = await StartNodeAsync(context, index, seed, cancellationToken);
            lock (times)
            {
                times.Add(Statistics.MillisecondsSince(start));
                context.Log.Progress(times.Count, context.Arguments.Nodes);
            }

            return node;
        }
    }

    /// <summary>
    /// Returns a generous startup timeout for one node when all start at once. The phase's timeout is a little longer,
    /// so that the error names the node that failed to start.
    /// </summary>
    private static TimeSpan LimitOf(int nodes) => TimeSpan.FromSeconds(20 + (2 * nodes));

    /// <summary>Starts the child processes, and completes when all are running, verified and see each other.</summary>
    private static async Task<IReadOnlyList<double>> SpawnAsync(RunContext context, CancellationToken cancellationToken)
    {
        int count = context.Arguments.Nodes;
        NodeOptions options = new()
        {
            Name = "coordinator",
            ClusterId = context.ClusterId,
            Security = context.Security,
        };
        options.Processes.ChildLimit = count;
        context.Coordinator = await Node.StartAsync(options, cancellationToken);
        using CancellationTokenRegistration givenUp = cancellationToken.UnsafeRegister(
            static census => ((ChildCensus)census!).GiveUp(), context.Children);
        using CancellationTokenSource watching = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task watch = WatchAsync(context, context.Coordinator, watching.Token);
        try
        {
            IReadOnlyList<NodeProcess> children = await context.Coordinator.All.SpawnManyAsync(
                [.. Enumerable.Range(0, count).Select(index => CreateProcess(context, index))], cancellationToken);
            context.Nodes.AddRange(children.Select((child, i) => new ProcessNode(i, context.Coordinator, child)));
            context.Nodes.ForEach(context.Losses.Watch);
            return [.. children.Select(child => child.StartDuration.TotalMilliseconds)];
        }
        finally
        {
            await watching.CancelAsync();
            await watch.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static NodeProcessOptions CreateProcess(RunContext context, int index)
    {
        NodeConfig config = CreateConfig(context, index, coordinators: 1);
        return new NodeProcessOptions
        {
            Name = config.Name,
            FileName = context.Arguments.Host,
            StartAction = NodeCommands.StartAction,
            StartArgument = config.ToString(),
            Environment = ChildEnvironment.Create(),
            RandomSeed = SeedOf(context, index),
            StartTimeout = LimitOf(context.Arguments.Nodes),
            Launcher = context.Children,
            Output = line => Console.Error.WriteLine(line),
        };
    }

    private static async Task WatchAsync(RunContext context, Node coordinator, CancellationToken cancellationToken)
    {
        await foreach (GroupViewChange change in coordinator.All.WatchAsync(cancellationToken))
        {
            context.Log.Progress(change.Current.Members.Count - 1, context.Arguments.Nodes);
        }
    }

    private static NodeConfig CreateConfig(RunContext context, int index, int coordinators) =>
        new(index, coordinators, context.Arguments.Strategy, context.Arguments.Fanout);

    private static ulong SeedOf(RunContext context, int index) =>
        new DeterministicRandom(context.Arguments.Seed).Split((ulong)index).NextUInt64();
}
