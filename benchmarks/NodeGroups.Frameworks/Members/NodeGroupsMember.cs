namespace NodeGroups.Frameworks;

/// <summary>A node with a topic and a method in the group of all.</summary>
internal sealed class NodeGroupsMember : IClusterMember
{
    private static readonly Topic<ReadOnlyMemory<byte>> s_topic = Topic.CreateBytes("news");
    private static readonly RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> s_echo = RpcMethod.CreateBytes("echo");

    private INode _node = null!;

    public int Members => _node.All.View.Members.Count;

    public async Task StartAsync(MemberSettings settings, Action<ReadOnlyMemory<byte>> onMessage)
    {
        NodeOptions options = settings.HasShortTimers ? NodeOptions.Local() : new NodeOptions();
        options.Name = $"member{settings.Index}";
        options.Listen = NodeAddress.Loopback(settings.Ports[settings.Index]);
        Array.ForEach(settings.Ports[..2], port => options.Seeds.Add(NodeAddress.Loopback(port)));
        _node = await Node.StartAsync(options);
        _node.Handle(s_echo, static (bytes, _, _) => ValueTask.FromResult(bytes));
        _ = ReadAsync(_node.All.Subscribe(s_topic));

        async Task ReadAsync(ISubscription<ReadOnlyMemory<byte>> messages)
        {
            await foreach (Rumor<ReadOnlyMemory<byte>> message in messages)
            {
                onMessage(message.Value);
            }
        }
    }

    public async ValueTask PublishAsync(byte[] message) => await _node.All.GossipAsync(s_topic, message);

    public Task<Func<byte[], Task>> FindCalleeAsync(int index)
    {
        Member callee = _node.All.View.Members.Single(member => member.Name == $"member{index}");
        return Task.FromResult<Func<byte[], Task>>(bytes => _node.CallAsync(callee, s_echo, bytes).AsTask());
    }
}
