using Microsoft.Extensions.Logging;

namespace NodeGroups.Benchmarks.Clusters;

/// <summary>Nodes in this process, all members of one group.</summary>
internal sealed class BenchmarkCluster : IAsyncDisposable
{
    private static readonly TimeSpan StepLimit = TimeSpan.FromSeconds(30);

    private readonly string _clusterId = $"benchmark-{Environment.ProcessId}";
    private readonly ITransportFactory? _transport;
    private readonly ILoggerFactory? _loggers;
    private readonly List<Node> _nodes = [];

    private BenchmarkCluster(ITransportFactory? transport, ILoggerFactory? loggers)
    {
        _transport = transport;
        _loggers = loggers;
    }

    public IReadOnlyList<Node> Nodes => _nodes;

    /// <summary>Starts nodes that all see each other.</summary>
    public static Task<BenchmarkCluster> StartAsync(int count, TransportChoice transport) =>
        StartAsync(count, transport == TransportChoice.InMemory ? new InMemoryNetwork() : null);

    /// <inheritdoc cref="StartAsync(int, TransportChoice)"/>
    public static async Task<BenchmarkCluster> StartAsync(
        int count, ITransportFactory? transport, ILoggerFactory? loggers = null)
    {
        BenchmarkCluster cluster = new(transport, loggers);
        cluster._nodes.Add(await cluster.StartNodeAsync(0));
        cluster._nodes.AddRange(await Task.WhenAll(Enumerable.Range(1, count - 1).Select(cluster.StartNodeAsync)));
        await cluster.WaitForMembersAsync(count);
        return cluster;
    }

    /// <summary>Starts a node through the first; it is not one of <see cref="Nodes"/>.</summary>
    public async Task<Node> StartNodeAsync(int index)
    {
        NodeOptions options = NodeOptions.Lan();
        options.Name = $"n{index}";
        options.ClusterId = _clusterId;
        options.TransportFactory = _transport;
        options.LoggerFactory = _loggers ?? options.LoggerFactory;

        // A cluster key in the environment would change the figures.
        options.Security = ClusterSecurity.InsecurePlainText();
        if (_nodes.Count > 0)
        {
            options.Seeds.Add(_nodes[0].Address);
        }

        using CancellationTokenSource limit = new(StepLimit);
        return await Node.StartAsync(options, limit.Token).AsTask().WaitAsync(StepLimit);
    }

    /// <summary>Waits until every node sees exactly so many members.</summary>
    public async Task WaitForMembersAsync(int count)
    {
        using CancellationTokenSource limit = new(StepLimit);
        await Task.WhenAll(_nodes.Select(
            node => node.All.WaitForViewAsync(view => view.Members.Count == count, limit.Token).AsTask()));
    }

    /// <summary>Lets every node call all others, so that no later message waits for a connection.</summary>
    public async Task ConnectAllAsync()
    {
        foreach (Node node in _nodes)
        {
            await node.All.GetGroupAsync(GroupName.Local);
        }
    }

    /// <summary>Lets every node join a group and waits until all see all in it.</summary>
    public async Task<IGroup[]> JoinAllAsync(GroupName name, GroupOptions options)
    {
        using CancellationTokenSource limit = new(StepLimit);
        IGroup[] groups = await Task.WhenAll(
            _nodes.Select(node => node.JoinAsync(name, options, limit.Token).AsTask()));
        await Task.WhenAll(groups.Select(
            group => group.WaitForViewAsync(view => view.Members.Count == _nodes.Count, limit.Token).AsTask()));
        return groups;
    }

    /// <summary>Sets the share of frames that the network loses; for the in-memory transport.</summary>
    public void Lose(double share)
    {
        if (_transport is InMemoryNetwork network)
        {
            network.Loss = share;
        }
    }

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask())).WaitAsync(StepLimit);
}
