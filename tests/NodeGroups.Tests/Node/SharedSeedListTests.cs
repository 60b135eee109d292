using Microsoft.Extensions.Time.Testing;
using NodeGroups.Tests.Transport;

namespace NodeGroups.Tests;

/// <summary>All nodes have the same list of seed nodes, their own addresses included.</summary>
internal sealed class SharedSeedListTests
{
    [Test]
    public async Task Only_seed_node_should_start_although_its_clock_stands_still()
    {
        NodeAddress own = new("seed", 1);
        await using Node seed = await Node.StartAsync(new NodeOptions
        {
            Listen = own,
            Seeds = { own },
            TransportFactory = new InMemoryNetwork(),
            TimeProvider = new FakeTimeProvider(),
        });

        Assert.That(seed.GetHealth().IsReady);
    }

    [Test]
    public async Task Node_that_advertises_the_address_of_its_seed_node_should_not_start_alone([Values] bool isWrapped)
    {
        await using Node seed = await Node.StartAsync(new NodeOptions { Name = "seed" });
        NodeOptions copied = new() { Name = "copied", Advertise = seed.Address, Seeds = { seed.Address } };
        copied.TransportFactory = isWrapped ? new WrappingTransport(TcpTransportFactory.Instance) : null;

        JoinFailedException? exception = Assert.ThrowsAsync<JoinFailedException>(
            async () => await Node.StartAsync(copied));

        Assert.That(exception?.Message, Does.Contain("another node responds there"));
    }

    [Test]
    public async Task Start_that_is_cancelled_after_others_saw_the_node_should_be_a_departure()
    {
        await using MemoryCluster cluster = new();
        Node first = await cluster.StartAsync("first");
        using CancellationTokenSource stop = new();
        IAsyncEnumerator<GroupViewChange> changes = first.All.WatchAsync(cluster.Token).GetAsyncEnumerator();
        Task start = Task.Run(async () =>
        {
            await using Node _ = await Node.StartAsync(cluster.Options("second"), stop.Token);

            // If it starts all the same, it stays until it was seen.
            await Task.Delay(Timeout.Infinite, stop.Token);
        });
        GroupViewChange change;
        do
        {
            Assert.That(await changes.MoveNextAsync(), Is.True);
            change = changes.Current;
            if (change.Current.Members.Count == 2)
            {
                await stop.CancelAsync();
            }
        }
        while (change.Left.Count + change.Failed.Count == 0);

        await start.ContinueWith(static _ => { }, TaskScheduler.Default);
        await changes.DisposeAsync();
        Assert.That(change.Failed, Is.Empty);
    }

    [Test]
    public async Task First_node_of_a_list_should_start_alone_and_the_others_join_it()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = new Node[3];
        for (int i = 0; i < nodes.Length; i++)
        {
            nodes[i] = await cluster.StartAsync($"n{i}", options =>
            {
                options.Seeds.Clear();
                options.Seeds.Add(new NodeAddress("n0", 7400));
                options.Seeds.Add(new NodeAddress("n1", 7400));
                options.Seeds.Add(new NodeAddress("n2", 7400));
                options.JoinTimeout = TimeSpan.FromSeconds(i == 0 ? 1 : 30);
            });
        }

        await nodes[0].All.WaitForMembersAsync(3, cluster.Token);
    }

    [Test]
    public async Task Node_should_know_itself_under_another_name()
    {
        NodeAddress own;
        await using (Node earlier = await Node.StartAsync(new NodeOptions()))
        {
            own = earlier.Address;
        }

        NodeOptions options = new() { Listen = own };
        options.Seeds.Add(new NodeAddress("localhost", own.Port));
        await using Node node = await Node.StartAsync(options);
        Assert.That(node.All.View.Members, Has.Count.EqualTo(1));
    }
}
