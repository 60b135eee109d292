using System.Collections.Concurrent;
using NodeGroups.Channels;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Tests;

internal sealed class ChannelInboxTests
{
    private const ulong Token = 1;
    private const ulong SenderToken = 5;
    private const int FullBytes = 60_000;

    private static readonly Member s_sender =
        new(new NodeId(2, 2), "sender", new NodeAddress("sender", 1), MemberStatus.Alive, 0, []);

    [Test]
    public void Batch_whose_reading_throws_should_leave_a_gap_and_let_the_next_follow()
    {
        List<Exception> logged = [];
        Receiver receiver = new() { OnFirst = static () => throw NoMemory.Create() };
        LoopGuard loops = new(TimeProvider.System, (_, exception) => logged.Add(exception));
        ChannelInbox inbox = new(Token, s_sender, receiver, loops, new EqualShares(1 << 20));

        inbox.Receive(Request(ChannelRequestKind.Batch, 0, Body(0)));
        inbox.Receive(Request(ChannelRequestKind.Batch, 1, Body(1)));

        Assert.That(receiver.Events, Is.EqualTo(["gap", "1"]));
        Assert.That(logged.Single(), Is.InstanceOf<OutOfMemoryException>());
    }

    [Test]
    public async Task Batch_behind_a_lost_one_should_be_dropped_and_the_poll_should_show_that()
    {
        Receiver receiver = new();
        ChannelInbox inbox = Open(receiver, new EqualShares(1 << 20));

        Stream(inbox, 0);
        Stream(inbox, 2);
        await PollAsync(inbox, 1);

        Assert.That(await PollAsync(inbox, 3), Is.EqualTo(new ChannelReply(ChannelReplyStatus.Reading, Token, 1, 1)));
        Assert.That(receiver.Events, Is.EqualTo(["0"]));
    }

    [Test]
    public async Task Unread_batches_should_not_follow_the_loss_of_their_sender()
    {
        using Gate gate = new();
        Receiver receiver = new() { OnFirst = gate.Block };
        ChannelInbox inbox = Open(receiver, new EqualShares(1 << 20));
        Stream(inbox, 0);
        await gate.WhenBlockedAsync();
        Stream(inbox, 1);

        inbox.Report(LinkLoss.Member, hasGap: false);
        gate.Open();

        Assert.That((await PollAsync(inbox, 1)).Expected, Is.EqualTo(1));
        Assert.That(receiver.Events, Is.EqualTo(["0", "lost"]));
    }

    [Test]
    public async Task Batches_that_wait_should_be_read_and_acknowledged_as_one()
    {
        using Gate gate = new();
        Receiver receiver = new() { OnFirst = gate.Block };
        ChannelInbox inbox = Open(receiver, new EqualShares(1 << 20));
        Stream(inbox, 0);
        await gate.WhenBlockedAsync();

        Array.ForEach<byte>([1, 2, 3], number => Stream(inbox, number));
        gate.Open();

        Assert.That((await PollAsync(inbox, 4)).Expected, Is.EqualTo(4));
        Assert.That(receiver.BatchEnds, Is.EqualTo([1, 4]));
    }

    [Test]
    public void Unread_batches_of_all_senders_should_share_one_limit()
    {
        const int Limit = 6 << 20;
        EqualShares shares = new(Limit);
        UnreadBatches[] senders = [.. Enumerable.Range(0, 49).Select(_ => new UnreadBatches(shares))];

        for (int batch = 0; batch < 16; batch++)
        {
            Array.ForEach(senders, static sender => sender.TryAdd(new byte[FullBytes]));
        }

        int bytes = senders.Sum(static sender => sender.Count) * ChannelLimits.BatchBytes;
        Assert.That(bytes, Is.EqualTo(Limit).Within(5).Percent);
        Assert.That(new UnreadBatches(new EqualShares(0)).TryAdd(new byte[FullBytes]), "One batch always fits.");
        Array.ForEach(senders, static sender => sender.Clear());
        Assert.That(shares.FindLimit(counted: 0), Is.EqualTo(Limit));
    }

    [Test]
    public async Task Sender_should_repeat_the_batches_that_a_blocked_receiver_had_no_memory_for()
    {
        using Gate gate = new();
        Receiver receiver = new() { OnFirst = gate.Block };
        await using MemoryCluster cluster = new();
        Node sender = await cluster.StartAsync("sender");
        StartPlan plan = new() { Platform = new PlatformWithClock(TimeProvider.System) { Heap = 1 << 20 } };
        NodeOptions options = cluster.Options("small");
        options.Seeds.Add(sender.Address);
        await using Node small = await NodeStart.RunAsync(options, plan, cluster.Token);
        await small.OpenChannelAsync("chat", receiver, cluster.Token);
        INodeChannel channel = await sender.OpenChannelAsync("chat", new Receiver(), cluster.Token);
        await channel.SendAsync(channel.Members[0], new byte[1]);
        await gate.WhenBlockedAsync();

        for (int number = 1; number <= 200; number++)
        {
            await channel.SendAsync(channel.Members[0], (byte[])[(byte)number, .. new byte[4000]]);
        }

        gate.Open();
        await channel.DisposeAsync();

        Assert.That(receiver.Events.Take(201), Is.EqualTo(Enumerable.Range(0, 201).Select(static one => $"{one}")));
    }

    private static ChannelInbox Open(Receiver receiver, EqualShares shares)
    {
        ChannelInbox inbox = new(Token, s_sender, receiver, StrictGuard.Create(), shares);
        inbox.Receive(Request(ChannelRequestKind.Greeting, 0));
        return inbox;
    }

    private static void Stream(ChannelInbox inbox, byte number) =>
        inbox.Enqueue(new ChannelBatch("channel", SenderToken, Token, number, Body(number)));

    private static async Task<ChannelReply> PollAsync(ChannelInbox inbox, ulong sequence)
    {
        using CancellationTokenSource safety = new(TimeSpan.FromSeconds(30));
        ChannelRequest poll = Request(ChannelRequestKind.Poll, sequence);
        await inbox.WaitForPredecessorAsync(poll, safety.Token);
        safety.Token.ThrowIfCancellationRequested();
        return inbox.Receive(poll);
    }

    private static ChannelRequest Request(ChannelRequestKind kind, ulong sequence, byte[]? body = null) =>
        new("channel", kind, SenderToken, Token, sequence, body);

    private static byte[] Body(byte number)
    {
        byte[] body = new byte[BatchPart.HeaderBytes + 1];
        new BatchPart(new[] { number }, IsFirst: true, IsLast: true).WriteTo(body);
        return body;
    }

    private sealed class Gate : IDisposable
    {
        private readonly TaskCompletionSource _blocked = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _opened = new();

        public void Block()
        {
            _blocked.SetResult();
            _opened.Task.Wait();
        }

        public Task WhenBlockedAsync() => _blocked.Task;

        public void Open() => _opened.TrySetResult();

        public void Dispose() => Open();
    }

    private sealed class Receiver : IChannelReceiver
    {
        public ConcurrentQueue<string> Events { get; } = [];

        /// <summary>Gets the number of events before each end of a batch.</summary>
        public ConcurrentQueue<int> BatchEnds { get; } = [];

        /// <summary>Gets what happens before the message 0 is recorded.</summary>
        public Action? OnFirst { get; init; }

        public void OnMessage(Member sender, ReadOnlyMemory<byte> message)
        {
            if (message.Span[0] == 0)
            {
                OnFirst?.Invoke();
            }

            Events.Enqueue($"{message.Span[0]}");
        }

        public void OnBatchEnd(Member sender) => BatchEnds.Enqueue(Events.Count);

        public void OnGap(Member sender) => Events.Enqueue("gap");

        public void OnMemberLost(Member member) => Events.Enqueue("lost");
    }
}
