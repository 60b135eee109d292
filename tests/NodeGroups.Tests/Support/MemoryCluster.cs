using Microsoft.Extensions.Time.Testing;

namespace NodeGroups.Tests;

/// <summary>Nodes of one test over one in-memory network; ends them all.</summary>
internal sealed class MemoryCluster : IAsyncDisposable
{
    private readonly List<Node> _nodes = [];
    private readonly List<Node> _onFakeClock = [];

    public CancellationTokenSource Safety { get; } = new(TimeSpan.FromSeconds(60));

    public CancellationToken Token => Safety.Token;

    public InMemoryNetwork Network { get; } = new();

    public NodeOptions Options(string name)
    {
        NodeOptions options = TolerantOptions.Local();
        options.Name = name;
        options.Listen = new NodeAddress(name, 7400);
        options.TransportFactory = Network;
        if (_nodes.Count > 0)
        {
            options.Seeds.Add(_nodes[0].Address);
        }

        return options;
    }

    public async Task<Node> StartAsync(string name, Action<NodeOptions>? configure = null)
    {
        NodeOptions options = Options(name);
        configure?.Invoke(options);
        Node node = await Node.StartAsync(options, Token);
        _nodes.Add(node);
        if (options.TimeProvider is FakeTimeProvider)
        {
            _onFakeClock.Add(node);
        }

        return node;
    }

    public async Task<Node[]> StartManyAsync(int count)
    {
        Node[] nodes = new Node[count];
        for (int i = 0; i < count; i++)
        {
            nodes[i] = await StartAsync($"n{i}");
        }

        foreach (Node node in nodes)
        {
            await node.All.WaitForMembersAsync(count, Token);
        }

        return nodes;
    }

    public async ValueTask DisposeAsync()
    {
        // An orderly stop relies on time-outs, and nothing advances a fake clock after its test.
        _onFakeClock.ForEach(static node => node.Abort());
        await Task.WhenAll(_nodes.Select(node => node.DisposeAsync().AsTask()));
        Safety.Dispose();
    }
}
