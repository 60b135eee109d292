using NodeGroups.Channels;

namespace NodeGroups.Tests;

internal sealed class ChannelInboxTests
{
    private const ulong Token = 1;

    [Test]
    public async Task Batch_whose_reading_throws_should_leave_a_gap_and_let_the_next_follow()
    {
        Receiver receiver = new();
        Member sender = new(new NodeId(2, 2), "sender", new NodeAddress("sender", 1), MemberStatus.Alive, 0, []);
        ChannelInbox inbox = new(Token, sender, receiver, StrictGuard.Create());
        using CancellationTokenSource safety = new(TimeSpan.FromSeconds(30));

        Assert.That(() => inbox.Receive(Batch(0)), Throws.InstanceOf<OutOfMemoryException>());
        await inbox.WaitForPredecessorAsync(1, safety.Token);
        inbox.Receive(Batch(1));

        Assert.That(receiver.Events, Is.EqualTo(["gap", "message 1"]));
    }

    private static ChannelRequest Batch(byte number)
    {
        byte[] body = new byte[BatchPart.HeaderBytes + 1];
        new BatchPart(new[] { number }, IsFirst: true, IsLast: true).WriteTo(body);
        return new ChannelRequest("channel", ChannelRequestKind.Batch, SenderToken: 5, Token, number, body);
    }

    private sealed class Receiver : IChannelReceiver
    {
        public List<string> Events { get; } = [];

        public void OnMessage(Member sender, ReadOnlyMemory<byte> message) =>
            Events.Add(message.Span[0] == 0 ? throw NoMemory.Create() : $"message {message.Span[0]}");

        public void OnGap(Member sender) => Events.Add("gap");

        public void OnMemberLost(Member member) => Events.Add("lost");
    }
}
