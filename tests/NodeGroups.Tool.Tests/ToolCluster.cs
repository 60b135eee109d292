namespace NodeGroups.Tool.Tests;

/// <summary>Nodes on loopback. They notice failures within a second.</summary>
/// <remarks>With <see cref="TolerantOptions"/>, a node does not act on silence or on another node's report until it has
/// found the port closed itself. So the cause of an aborted node's death is always the closed port.</remarks>
internal sealed class ToolCluster : IAsyncDisposable
{
    private readonly List<Node> _nodes = [];

    public Node this[int index] => _nodes[index];

    public static RpcMethod<int, int> Double { get; } = RpcMethod.Create<int, int>("test.double");

    /// <summary>Starts nodes named <c>web-1</c>, <c>web-2</c>...; each can double numbers.</summary>
    public static async Task<ToolCluster> StartAsync(int count, Action<NodeOptions>? configure = null)
    {
        ToolCluster cluster = new();
        for (int i = 1; i <= count; i++)
        {
            NodeOptions options = TolerantOptions.Local();
            options.Name = $"web-{i}";
            options.ApplicationVersion = "2.4.0";
            if (i > 1)
            {
                options.Seeds.Add(cluster[0].Address);
            }

            configure?.Invoke(options);
            Node node = await Node.StartAsync(options);
            node.Handle(Double, (number, _, _) => ValueTask.FromResult(2 * number));
            cluster._nodes.Add(node);
        }

        foreach (Node node in cluster._nodes)
        {
            await node.All.WaitForMembersAsync(count);
            await node.Values.All.Copy.Settled;
        }

        return cluster;
    }

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_nodes.Select(static node => node.DisposeAsync().AsTask()));
}
