using Microsoft.Extensions.Time.Testing;
using NodeGroups.Channels;

namespace NodeGroups.Tests;

/// <summary>Channels whose receiver throws or is cut off. A fake clock keeps time-outs from ending a wait.</summary>
internal sealed class ChannelEndTests
{
    private const int ReceiverFailed = 1802;

    [Test]
    public async Task Receiver_that_throws_should_be_logged()
    {
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        (_, INodeChannel channel) = await OpenAsync(cluster, new FakeTimeProvider(), log);

        await channel.SendAsync(channel.Members[0], new byte[1]);

        Assert.That((await log.FirstAsync(ReceiverFailed)).Exception, Is.TypeOf<IOException>());
    }

    [Test]
    public async Task Send_that_waits_for_room_should_return_false_at_an_abort()
    {
        byte[] message = new byte[ChannelLimits.BackpressureBytes];
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        (Node node, INodeChannel channel) = await OpenAsync(cluster, new FakeTimeProvider(), log);
        cluster.Network.Loss = 1;
        await channel.SendAsync(channel.Members[0], message);
        Task<bool> sending = channel.SendAsync(channel.Members[0], message).AsTask();
        Assert.That(sending.IsCompleted, Is.False);

        node.Abort();

        Assert.That(await sending.WaitAsync(cluster.Token), Is.False);
    }

    [Test]
    public async Task Message_that_a_closing_member_has_read_should_not_count_as_dropped()
    {
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        Node[] nodes =
        [
            await cluster.StartAsync(
                "receiver", options => (options.TimeProvider, options.LoggerFactory) = (new FakeTimeProvider(), log)),
            await cluster.StartAsync("sender", static options => options.TimeProvider = new FakeTimeProvider()),
        ];
        await nodes[0].All.WaitForMembersAsync(2, cluster.Token);
        INodeChannel receiving = await nodes[0].OpenChannelAsync("chat", new FailingReceiver(), cluster.Token);
        INodeChannel sending = await nodes[1].OpenChannelAsync("chat", new FailingReceiver(), cluster.Token);
        await sending.SendAsync(sending.Members[0], new byte[1]);
        await log.FirstAsync(ReceiverFailed);

        await receiving.DisposeAsync();

        Assert.That(sending.Recipients, Is.Empty);
        Assert.That(nodes[1].Channels.Drops.Closed, Is.Zero);
    }

    [Test]
    public async Task Closing_should_end_in_time_although_a_member_confirms_nothing()
    {
        WaitingTimes time = new();
        using AwaitedLog log = new();
        await using MemoryCluster cluster = new();
        (_, INodeChannel channel) = await OpenAsync(cluster, time, log);
        cluster.Network.Loss = 1;
        await channel.SendAsync(channel.Members[0], new byte[1]);
        time.SkipTimers();
        Task closing = channel.DisposeAsync().AsTask();

        await time.WhenTimerAsync(ChannelLimits.CloseTimeout);
        time.Advance(ChannelLimits.CloseTimeout);

        await closing.WaitAsync(cluster.Token);
    }

    /// <summary>Opens a channel between a sender with this clock and a receiver with this log.</summary>
    private static async Task<(Node Sender, INodeChannel Channel)> OpenAsync(
        MemoryCluster cluster, FakeTimeProvider time, AwaitedLog log)
    {
        Node receiver = await cluster.StartAsync(
            "receiver", options => (options.TimeProvider, options.LoggerFactory) = (new FakeTimeProvider(), log));
        Node sender = await cluster.StartAsync("sender", options => options.TimeProvider = time);
        await receiver.All.WaitForMembersAsync(2, cluster.Token);
        await receiver.OpenChannelAsync("chat", new FailingReceiver(), cluster.Token);
        return (sender, await sender.OpenChannelAsync("chat", new FailingReceiver(), cluster.Token));
    }

    private sealed class FailingReceiver : IChannelReceiver
    {
        public void OnMessage(Member sender, ReadOnlyMemory<byte> message) => throw new IOException("It fails on purpose.");

        public void OnGap(Member sender)
        {
        }

        public void OnMemberLost(Member member)
        {
        }
    }
}
