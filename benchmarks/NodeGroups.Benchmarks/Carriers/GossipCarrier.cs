namespace NodeGroups.Benchmarks.Carriers;

/// <summary>A topic in a group with one strategy.</summary>
internal sealed class GossipCarrier(INode node, string strategy) : ICarrier
{
    private static readonly Topic<ReadOnlyMemory<byte>> s_topic = Topic.CreateBytes("benchmark");
    private IGroup? _group;

    public async Task OpenAsync(int participants, Action<ReadOnlyMemory<byte>>? receive)
    {
        _group = await node.JoinAsync(strategy, new GroupOptions { Strategy = GossipStrategies.FromName(strategy)! });
        if (receive is not null)
        {
            _ = ReadAsync(_group.Subscribe(s_topic), receive);
        }

        await _group.WaitForMembersAsync(participants);
    }

    public async ValueTask SendAsync(byte[] message) => await _group!.GossipAsync(s_topic, message);

    private static async Task ReadAsync(ISubscription<ReadOnlyMemory<byte>> all, Action<ReadOnlyMemory<byte>> receive)
    {
        await foreach (Rumor<ReadOnlyMemory<byte>> rumor in all)
        {
            receive(rumor.Value);
        }
    }
}
