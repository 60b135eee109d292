using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using NodeGroups.Transport;

namespace NodeGroups.Tests;

/// <summary>All nodes have one seed node: a name that stands for all of them, as that of a headless service in
/// Kubernetes.</summary>
[SeveralLoopbackAddresses]
internal sealed class SharedNameTests
{
    private const string Name = "orders.example";
    private int _port;

    [SetUp]
    public async Task FindPortAsync()
    {
        await using Node earlier = await Node.StartAsync(new NodeOptions());
        _port = earlier.Address.Port;
    }

    [Test]
    public async Task Nodes_should_form_one_cluster_although_some_addresses_are_dead()
    {
        using CancellationTokenSource safety = new(TimeSpan.FromSeconds(60));
        HostResolver resolver = Resolve(() => ["127.0.0.9", "127.0.0.2", "127.0.0.3", "127.0.0.4", "127.0.0.8"]);
        Node[] nodes = await Task.WhenAll(Enumerable.Range(2, 3)
            .Select(host => StartAsync($"127.0.0.{host}", resolver, null, safety.Token).AsTask()));
        try
        {
            foreach (Node node in nodes)
            {
                await node.All.WaitForMembersAsync(3, safety.Token);
            }
        }
        finally
        {
            await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));
        }
    }

    /// <summary>The name server learns late of the other, so each starts alone.</summary>
    [Test]
    public async Task Clusters_that_started_apart_should_find_each_other_by_the_name()
    {
        using CancellationTokenSource safety = new(TimeSpan.FromSeconds(60));
        string[] left = ["127.0.0.2"];
        string[] right = ["127.0.0.3"];
        await using Node one = await StartAsync(
            "127.0.0.2", Resolve(() => left), TimeSpan.FromSeconds(1), safety.Token);
        await using Node other = await StartAsync(
            "127.0.0.3", Resolve(() => right), TimeSpan.FromSeconds(1), safety.Token);
        Assert.That(one.All.View.Members, Has.Count.EqualTo(1));

        left = ["127.0.0.2", "127.0.0.3"];

        await other.All.WaitForMembersAsync(2, safety.Token);
    }

    /// <summary>The name server fails for longer than a seed node waits if the name lists no node.</summary>
    [Test]
    [Category("Slow")]
    public async Task Seed_node_should_not_start_alone_while_the_name_server_fails()
    {
        await using Node old = await Node.StartAsync(new NodeOptions { Listen = new NodeAddress("127.0.0.2", _port) });
        Stopwatch outage = Stopwatch.StartNew();
        HostResolver resolver = Resolve(() => outage.Elapsed < TimeSpan.FromSeconds(7)
            ? throw new SocketException((int)SocketError.TryAgain)
            : ["127.0.0.2"]);
        NodeOptions options = new() { IsSeed = true, Seeds = { new NodeAddress(Name, _port) } };

        await using Node next = await NodeStart.RunAsync(options, new StartPlan { Resolver = resolver }, default);

        Assert.That(next.All.View.Contains(old.Id));
    }

    private static HostResolver Resolve(Func<string[]> addresses) => new(
        name => name == Name ? [.. addresses().Select(IPAddress.Parse)] : throw new ArgumentException(name),
        TimeProvider.System);

    private ValueTask<Node> StartAsync(
        string host, HostResolver resolver, TimeSpan? joinTimeout, CancellationToken cancellationToken)
    {
        NodeOptions options = TolerantOptions.Local();
        options.Listen = new NodeAddress(host, _port);
        options.Seeds.Add(new NodeAddress(Name, _port));
        options.JoinTimeout = joinTimeout ?? options.JoinTimeout;
        return NodeStart.RunAsync(options, new StartPlan { Resolver = resolver }, cancellationToken);
    }
}
