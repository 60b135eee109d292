using System.Text.RegularExpressions;
using NodeGroups.Protocol;

namespace NodeGroups.Conventions.Tests;

/// <summary>What an example runs against: a cluster in memory, whose nodes are all in the group <c>orders</c>. Each
/// seed node that the page names is one of them.</summary>
internal sealed partial class ExampleCluster : IAsyncDisposable
{
    private readonly InMemoryNetwork _network = new();
    private readonly CancellationTokenSource _stopping = new();

    private ExampleCluster(ManualExample example) => Example = example;

    public ManualExample Example { get; }

    /// <summary>Gets what the example prints.</summary>
    public ExampleOutput Output { get; } = new();

    /// <summary>Gets the example's node.</summary>
    public Node Node { get; private set; } = null!;

    /// <summary>Gets the group <c>orders</c> as that node sees it.</summary>
    public IGroup Group { get; private set; } = null!;

    /// <summary>Gets the child nodes of the example's node.</summary>
    public IReadOnlyList<NodeProcess> Children { get; private set; } = [];

    /// <summary>Gets the other members, which handle the methods that examples call.</summary>
    public List<Node> Members { get; } = [];

    /// <summary>Gets the token that is cancelled when the example has done its work.</summary>
    public CancellationToken Stopping => _stopping.Token;

    public static async Task<ExampleCluster> StartAsync(ManualExample example)
    {
        ExampleCluster cluster = new(example);
        IEnumerable<NodeAddress> seeds =
            Seed().Matches(example.Text).Select(seed => NodeAddress.Parse(seed.Value)).Distinct();
        foreach (NodeAddress listen in seeds.Concat(Enumerable.Repeat(NodeAddress.Loopback(), 3)))
        {
            Node member = await cluster.StartAsync("member", listen, AddHandlers);
            await member.JoinAsync("orders");
            cluster.Members.Add(member);
        }

        cluster.Node = await cluster.StartAsync("node", NodeAddress.Loopback());
        cluster.Group = await cluster.Node.JoinAsync("orders");
        cluster.Children = await cluster.Group.SpawnManyAsync(1);
        await cluster.Group.WaitForMembersAsync(cluster.Members.Count + 2);
        return cluster;
    }

    /// <summary>Sets the network of a node that an example starts. It has one interface.</summary>
    public void Connect(NodeOptions options)
    {
        options.TransportFactory ??= _network;
        if (options.Listen.Host == "0.0.0.0")
        {
            options.Listen = new NodeAddress("10.0.0.1", options.Listen.Port);
        }
    }

    /// <summary>Lets a member publish a large message, for which an example may wait.</summary>
    public async Task PublishAsync()
    {
        IGroup group = await Members[0].JoinAsync("orders");
        await group.GossipAsync(Topic.CreateBytes("orders.pictures"), new byte[100_000]);
    }

    /// <summary>Stops what the example was given or runs until it is stopped.</summary>
    public async Task StopAsync()
    {
        await _stopping.CancelAsync();
        await Node.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (Node node in Members.Append(Node))
        {
            node.Abort();
        }

        await Task.WhenAll(Members.Append(Node).Select(node => node.Stopped));
        await Output.DisposeAsync();
        _stopping.Dispose();
    }

    /// <summary>Sets what all nodes have.</summary>
    private static void Configure(NodeOptions options)
    {
        options.Services.Add("prices", (context, ct) => default);
        options.Handle(Orders.Recount, (recount, call, ct) => default);
    }

    private static void AddHandlers(NodeOptions options, Func<INode> member)
    {
        options.Handle(Orders.GetPrice, (query, call, ct) => new(new Price(42m)));
        options.Handle(Jobs.Start, async (job, call, ct) =>
        {
            await member().InvokeAsync(job.Report, 50, cancellationToken: ct);
            return default;
        });
    }

    private async Task<Node> StartAsync(
        string name, NodeAddress listen, Action<NodeOptions, Func<INode>>? addHandlers = null)
    {
        Node? node = null;
        NodeOptions options = TolerantOptions.Local();
        options.Name = name;
        options.Listen = listen;
        options.Processes.Launcher = NodeLaunchers.InProcess(new NodeHostOptions { Configure = Configure });
        Configure(options);
        addHandlers?.Invoke(options, () => node!);
        Connect(options);
        if (Members.Count > 0)
        {
            options.Seeds.Add(Members[0].Address);
        }

        return node = await Node.StartAsync(options);
    }

    [GeneratedRegex(@"(?<=[Ss]eeds.*"")[\w.-]+:\d+(?="")")]
    private static partial Regex Seed();
}

/// <summary>What an example prints.</summary>
internal sealed class ExampleOutput : StringWriter
{
    private readonly TaskCompletionSource _printed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Gets a task that completes with the first line.</summary>
    public Task Printed => _printed.Task;

    public override void WriteLine(string? value)
    {
        base.WriteLine(value);
        _printed.TrySetResult();
    }
}
