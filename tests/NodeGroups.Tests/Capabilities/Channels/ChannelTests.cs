using System.Threading.Channels;
using NodeGroups.Channels;

namespace NodeGroups.Tests;

/// <summary>Channels between running nodes. Faults are tested in virtual time.</summary>
internal sealed class ChannelTests
{
    [Test]
    public async Task Messages_of_any_size_should_arrive_once_and_in_order_although_not_awaited()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        Recorder recorder = new();
        await using INodeChannel receiving = await nodes[1].OpenChannelAsync("chat", recorder);
        await using INodeChannel sending = await nodes[0].OpenChannelAsync("chat", new Recorder());
        Random random = new(1);
        int[] sizes = [0, 8 << 20, 1, 3 << 20, .. Enumerable.Range(65_300, 100), .. new int[2000].Select(_ => 64)];
        byte[][] messages = [.. sizes.Select(size => new byte[size])];
        Array.ForEach(messages, random.NextBytes);

        Task<bool>[] sends = [.. messages.Select(message => sending.SendAsync(sending.Members[0], message).AsTask())];

        foreach (byte[] message in messages)
        {
            (string what, byte[] bytes) = await recorder.NextAsync(cluster.Token);
            Assert.That(what == "n0" && bytes.AsSpan().SequenceEqual(message), $"{what}, {bytes.Length} bytes");
        }

        Assert.That(await Task.WhenAll(sends), Is.All.True);
    }

    [Test]
    public async Task Every_member_should_know_a_node_when_its_opening_returns()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(5);
        await using INodeChannel other = await nodes[4].OpenChannelAsync("other", new Recorder());
        List<INodeChannel> channels = [];

        foreach (Node node in nodes[..3])
        {
            channels.Add(await node.OpenChannelAsync("chat", new Recorder()));
            Assert.That(channels.Select(static channel => channel.Members.Count), Is.All.EqualTo(channels.Count - 1));
        }

        Assert.That(channels[2].Recipients.Select(static member => member.Name), Is.EquivalentTo(["n0", "n1"]));
        Assert.That(await channels[2].SendAsync(nodes[2].All.View.Find(nodes[4].Id)!, new byte[1]), Is.False);
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task Closing_should_hand_the_queue_over_and_then_report_the_member_as_lost(bool stopsNode)
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        Recorder recorder = new();
        await using INodeChannel receiving = await nodes[1].OpenChannelAsync("chat", recorder);
        INodeChannel sending = await nodes[0].OpenChannelAsync("chat", new Recorder());
        Member target = sending.Members[0];
        Task[] sends = [.. new int[30].Select(_ => sending.SendAsync(target, new byte[100_000]).AsTask())];

        await (stopsNode ? nodes[0].DisposeAsync() : sending.DisposeAsync());

        List<string> seen = [];
        while (!seen.Contains("lost n0"))
        {
            seen.Add((await recorder.NextAsync(cluster.Token)).What);
        }

        await Task.WhenAll(sends);
        Assert.That(seen, Is.EqualTo([.. Enumerable.Repeat("n0", 30), "lost n0"]));
        Assert.That(receiving.Recipients, Is.Empty);
        Assert.Throws<ObjectDisposedException>(() => sending.SendAsync(target, new byte[1]).AsTask());
    }

    [Test]
    public async Task Channel_that_is_opened_again_should_start_without_history()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        await using INodeChannel sending = await nodes[0].OpenChannelAsync("chat", new Recorder());
        for (byte round = 0; round < 3; round++)
        {
            Recorder recorder = new();
            await using INodeChannel receiving = await nodes[1].OpenChannelAsync("chat", recorder);

            await sending.SendAsync(sending.Members[0], new[] { round });

            Assert.That(await recorder.NextAsync(cluster.Token), Is.EqualTo(("n0", new[] { round })));
        }
    }

    [Test]
    public async Task Receiver_that_throws_should_get_the_next_message()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        Recorder recorder = new() { Throws = true };
        await using INodeChannel receiving = await nodes[1].OpenChannelAsync("chat", recorder);
        await using INodeChannel sending = await nodes[0].OpenChannelAsync("chat", new Recorder());

        for (byte i = 0; i < 3; i++)
        {
            await sending.SendAsync(sending.Members[0], new[] { i });
            Assert.That((await recorder.NextAsync(cluster.Token)).Bytes, Is.EqualTo(new[] { i }));
        }
    }

    [Test]
    public async Task Wrong_use_should_fail_at_the_call()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        await using INodeChannel channel = await nodes[0].OpenChannelAsync("chat", new Recorder());
        GroupView view = nodes[0].All.View;

        Assert.That(
            () => channel.SendAsync(view.Find(nodes[1].Id)!, new byte[(8 << 20) + 1]).AsTask(),
            Throws.ArgumentException.With.Message.Contains("8 MiB"));
        Assert.That(() => channel.SendAsync(view.Find(nodes[0].Id)!, default).AsTask(), Throws.ArgumentException);
        await Assert.ThatAsync(() => OpenAsync("chat"), Throws.InvalidOperationException);
        await Assert.ThatAsync(() => OpenAsync("no name"), Throws.ArgumentException);
        await nodes[0].DisposeAsync();
        await Assert.ThatAsync(() => OpenAsync("late"), Throws.TypeOf<ObjectDisposedException>());

        Task OpenAsync(string name) => nodes[0].OpenChannelAsync(name, new Recorder()).AsTask();
    }

    private sealed class Recorder : IChannelReceiver
    {
        private readonly Channel<(string, byte[])> _events = Channel.CreateUnbounded<(string, byte[])>();

        public bool Throws { get; init; }

        public ValueTask<(string What, byte[] Bytes)> NextAsync(CancellationToken token) =>
            _events.Reader.ReadAsync(token);

        public void OnMessage(Member sender, ReadOnlyMemory<byte> message)
        {
            _events.Writer.TryWrite((sender.Name, message.ToArray()));
            if (Throws)
            {
                throw new InvalidDataException("It fails on purpose.");
            }
        }

        public void OnGap(Member sender) => _events.Writer.TryWrite(($"gap {sender.Name}", []));

        public void OnMemberLost(Member member) => _events.Writer.TryWrite(($"lost {member.Name}", []));
    }
}
