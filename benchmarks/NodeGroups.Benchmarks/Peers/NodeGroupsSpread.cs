using NodeGroups.Benchmarks.Clusters;

namespace NodeGroups.Benchmarks.Peers;

/// <summary>A group of nodes, with one strategy.</summary>
/// <param name="strategy">The strategy's name.</param>
/// <param name="isInPlace">Whether readers get spans, as over plain sockets, instead of objects.</param>
internal sealed class NodeGroupsSpread(string strategy, bool isInPlace = false) : ISpreadSystem
{
    private static readonly Topic<ReadOnlyMemory<byte>> s_messages = Topic.CreateBytes("benchmark.messages");

    private readonly List<ISubscription<ReadOnlyMemory<byte>>> _subscriptions = [];
    private readonly List<Task> _reading = [];
    private BenchmarkCluster? _cluster;
    private IGroup[] _groups = [];

    public async Task StartAsync(int nodes, DeliveryCounter deliveries)
    {
        _cluster = await BenchmarkCluster.StartAsync(nodes, TransportChoice.Tcp);
        GroupOptions options = new() { Strategy = GossipStrategies.FromName(strategy)! };
        _groups = await _cluster.JoinAllAsync(new GroupName(strategy), options);
        for (int i = 0; i < nodes; i++)
        {
            ISubscription<ReadOnlyMemory<byte>> subscription = _groups[i].Subscribe(s_messages);
            _subscriptions.Add(subscription);
            NodeId self = _cluster.Nodes[i].Id;
            _reading.Add(isInPlace
                ? subscription.ReadInPlaceAsync((_, id) => Count(id.Origin, self, deliveries))
                : ReadAsync(subscription, self, deliveries));
        }
    }

    public async ValueTask PublishAsync(int publisher, ReadOnlyMemory<byte> message) =>
        await _groups[publisher].GossipAsync(s_messages, message);

    public async ValueTask DisposeAsync()
    {
        foreach (ISubscription<ReadOnlyMemory<byte>> subscription in _subscriptions)
        {
            await subscription.DisposeAsync();
        }

        await Task.WhenAll(_reading);
        await _cluster!.DisposeAsync();
    }

    private static async Task ReadAsync(
        ISubscription<ReadOnlyMemory<byte>> subscription, NodeId self, DeliveryCounter deliveries)
    {
        await foreach (Rumor<ReadOnlyMemory<byte>> rumor in subscription)
        {
            Count(rumor.Origin, self, deliveries);
        }
    }

    private static void Count(NodeId origin, NodeId self, DeliveryCounter deliveries)
    {
        if (origin != self)
        {
            deliveries.Add();
        }
    }
}
