using System.Buffers;
using Microsoft.Extensions.Time.Testing;
using NodeGroups.Protocol;
using NodeGroups.Tests.Transport;
using NodeGroups.Transport;

namespace NodeGroups.Tests;

/// <summary>A node ignores frames for an earlier node at its address, and keeps their connection.</summary>
internal sealed class MisdirectedFrameTests
{
    private static readonly NodeId s_earlier = new(7, 7);

    /// <summary>An answer would keep the earlier node alive in the sender's view.</summary>
    [Test]
    public Task Probe_of_an_earlier_node_should_not_be_answered([Values] bool isTcp) => AssertIgnoredAsync(
        isTcp,
        static number => new Ping(number, []),
        static answer => (answer as Ack)?.Sequence);

    /// <summary>The earlier node may have run the call already.</summary>
    [Test]
    public Task Call_of_an_earlier_node_should_not_be_answered([Values] bool isTcp) => AssertIgnoredAsync(
        isTcp,
        static number => new CallRequest(number, GroupName.All, "unknown", TimeSpan.FromMinutes(1), "", default),
        static answer => (answer as CallReply)?.CallId);

    private static async Task AssertIgnoredAsync(
        bool isTcp, Func<uint, ProtocolMessage> createRequest, Func<ProtocolMessage?, ulong?> readNumber)
    {
        ITransportFactory network = isTcp ? TcpTransportFactory.Instance : new InMemoryNetwork();
        FakeTimeProvider time = new();
        await using Node node = await Node.StartAsync(
            new NodeOptions { ClusterId = "test", TransportFactory = network, TimeProvider = time });
        await using TestNode sender = await TestNode.OpenAsync(network, 1, time: time);

        await SendAsync(s_earlier, 1);
        await SendAsync(node.Id, 2);
        Assert.That(await ReadAnswerAsync(), Is.EqualTo(2));

        await SendAsync(NodeId.None, 3);
        Assert.That(await ReadAnswerAsync(), Is.EqualTo(3), "a frame for any node at the address");
        Assert.That(node.Measured.Drops(), Has.Member(("misdirected", 1L)));

        ValueTask SendAsync(NodeId to, uint number)
        {
            ArrayBufferWriter<byte> frame = new();
            MessageCodec.Encode(to, createRequest(number), frame);
            return sender.Transport.SendAsync(node.Address, frame.WrittenMemory, sender.Cancel);
        }

        async Task<ulong> ReadAnswerAsync()
        {
            while (true)
            {
                MessageCodec.Decode((await sender.NextFrameAsync()).Frame, out _, out ProtocolMessage? message);
                if (readNumber(message) is { } number)
                {
                    return number;
                }
            }
        }
    }
}
