using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Tests.Transport;

/// <summary>Counts the writes to a socket, each of which is a system call. Probes and digests add a few.</summary>
internal sealed class SocketWriteTests
{
    private const int Count = 1024;
    private static readonly Topic<ReadOnlyMemory<byte>> s_topic = Topic.CreateBytes("test.messages");

    [Test]
    public async Task Messages_that_wait_together_should_share_their_writes()
    {
        using CancellationTokenSource safety = new(TimeSpan.FromSeconds(60));
        CuttableTcp network = new();
        await using Node receiver = await StartAsync(network, seed: null, safety.Token);
        await using Node publisher = await StartAsync(network, receiver, safety.Token);
        await using ISubscription<ReadOnlyMemory<byte>> subscription = receiver.All.Subscribe(s_topic);

        // Until the answer to the first message's query is back, each message is a frame of its own, and a writer that
        // happens to run takes them as they come. That answer precedes the reply.
        receiver.Handle(Methods.Echo, static (value, _, _) => ValueTask.FromResult(value));
        await publisher.All.GossipAsync(s_topic, new byte[64], safety.Token);
        await subscription.FirstAsync(safety.Token);
        await publisher.CallAsync(receiver.Address, Methods.Echo, 1, null, safety.Token);
        int before = network.Writes;

        PublishRumor command = new(-1, GroupName.All, RumorKind.Message, s_topic.Name, new byte[64]);
        await publisher.Runtime.PostAsync([.. Enumerable.Repeat(Input.Of(command), Count)], safety.Token);
        publisher.Runtime.Flush();
        await subscription.Take(Count).CountAsync(safety.Token);

        Assert.That(network.Writes - before, Is.InRange(1, Count / 16));
    }

    [Test]
    public async Task Call_should_be_one_write()
    {
        using CancellationTokenSource safety = new(TimeSpan.FromSeconds(60));
        CuttableTcp network = new();
        await using Node server = await StartAsync(network, seed: null, safety.Token);
        await using Node caller = await StartAsync(network, server, safety.Token);
        server.Handle(Methods.Echo, static (value, _, _) => ValueTask.FromResult(value));
        int before = network.Writes;

        for (int i = 0; i < Count; i++)
        {
            await caller.CallAsync(server.Address, Methods.Echo, i, null, safety.Token);
        }

        Assert.That(network.Writes - before, Is.InRange(Count, Count + (Count / 4)));
    }

    private static async Task<Node> StartAsync(CuttableTcp network, Node? seed, CancellationToken cancellationToken)
    {
        NodeOptions options = new() { TransportFactory = network };
        if (seed is not null)
        {
            options.Seeds.Add(seed.Address);
        }

        Node node = await Node.StartAsync(options, cancellationToken);
        await node.All.WaitForMembersAsync(seed is null ? 1 : 2, cancellationToken);
        return node;
    }
}
