using System.Buffers;
using System.Buffers.Binary;
using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>In which order calls and receipts leave beside a stream.</summary>
internal sealed class SendQueueTests
{
    private const int StreamBytes = 60_000;

    private static readonly NodeId s_peer = new(2, 2);

    private SendQueue _queue = null!;

    [SetUp]
    public void Create() => _queue = new SendQueue(new TransportLimits { SendQueueBytes = 1_000_000 }, new TransportCounters());

    [Test]
    public void Short_queue_should_keep_the_order_of_all_frames_in_one_write()
    {
        Add(Rumor(1, bytes: 100), Call(1), Rumor(2, bytes: 100), new Receipt(GroupName.All, 1));

        Assert.That(TakeAll(), Is.EqualTo(["rumor 1, call 1, rumor 2, receipt 1"]));
    }

    [Test]
    public void Calls_and_receipts_should_pass_a_stream_but_other_gossip_should_not()
    {
        Add(Rumor(1), Rumor(2), Call(1), new ReceiptRequest(GroupName.All, 0, 2, 0), new Receipt(GroupName.All, 1));

        Assert.That(TakeFrames(), Is.EqualTo(["call 1", "receipt 1", "rumor 1", "rumor 2", nameof(ReceiptRequest)]));
    }

    [Test]
    public void Call_should_pass_neither_an_earlier_nor_a_larger_one()
    {
        Add(Rumor(1, bytes: 30_000), Call(1, StreamBytes), Rumor(2), Rumor(3), Call(2, StreamBytes), Call(3));

        List<string> frames = TakeFrames();

        Assert.That(frames.Where(static one => one.StartsWith('c')), Is.EqualTo(["call 1", "call 2", "call 3"]));
        Assert.That(frames[^1], Is.EqualTo("rumor 3"));
    }

    [Test]
    public void Cancellation_should_drop_its_request_in_either_lane_and_never_precede_it([Values] bool doesRequestPass)
    {
        Add(doesRequestPass ? [Rumor(1), Call(1)] : [Call(1), Rumor(1)]);

        Add(Rumor(2), new CallCancel(1));

        Assert.That(TakeFrames(), Is.EquivalentTo(["rumor 1", "rumor 2", nameof(CallCancel)]));
    }

    [Test]
    public void Calls_that_never_end_should_leave_every_other_write_to_the_stream()
    {
        Add(Rumor(1), Rumor(2), Rumor(3));
        List<string> writes = [];

        for (ulong call = 1; call <= 6; call++)
        {
            Add(Call(call));
            writes.Add(Take()!);
        }

        Assert.That(writes, Is.EqualTo(["call 1", "rumor 1", "call 2, call 3", "rumor 2", "call 4, call 5", "rumor 3"]));
    }

    [Test]
    public void Call_should_pass_a_stream_that_has_filled_the_queue()
    {
        ulong sequence = 0;
        while (_queue.TryAdd(Encode(Rumor(++sequence)), membership: false))
        {
            Assert.That(sequence, Is.LessThan(100));
        }

        Add(Call(1));

        Assert.That(Take(), Is.EqualTo("call 1"));
    }

    [Test]
    public void Calls_should_keep_their_order_when_they_move_to_another_queue()
    {
        Add(Call(1), Rumor(2), Rumor(3), Call(2));
        SendQueue former = _queue;
        Create();
        Add(Rumor(1));

        former.MoveTo(_queue);

        Assert.That(TakeFrames(), Is.EqualTo(["rumor 1", "call 1", "call 2", "rumor 2", "rumor 3"]));
    }

    private static RumorMessage Rumor(ulong sequence, int bytes = StreamBytes) =>
        new(GroupName.All, s_peer, sequence, 1, RumorKind.Message, "t", new byte[bytes]);

    private static CallRequest Call(ulong id, int bytes = 10) =>
        new(id, GroupName.All, "method", TimeSpan.FromSeconds(1), string.Empty, new byte[bytes]);

    private static byte[] Encode(ProtocolMessage message)
    {
        ArrayBufferWriter<byte> frame = new();
        MessageCodec.Encode(s_peer, message, frame);
        return frame.WrittenSpan.ToArray();
    }

    private static string Describe(ReadOnlyMemory<byte> frame)
    {
        MessageCodec.Decode(frame, out _, out ProtocolMessage? message);
        return message switch
        {
            RumorMessage rumor => $"rumor {rumor.Sequence}",
            CallRequest call => $"call {call.CallId}",
            Receipt receipt => $"receipt {receipt.Last}",
            _ => message!.GetType().Name,
        };
    }

    private void Add(params ProtocolMessage[] messages) =>
        Array.ForEach(messages, message => Assert.That(_queue.TryAdd(Encode(message), membership: false)));

    /// <summary>Describes the frames of the next write; null if there is none.</summary>
    private string? Take()
    {
        if (!_queue.TryTake(out SendChunk chunk))
        {
            return null;
        }

        List<string> frames = [];
        for (ReadOnlyMemory<byte> rest = chunk.Memory; !rest.IsEmpty;)
        {
            int length = BinaryPrimitives.ReadInt32LittleEndian(rest.Span);
            frames.Add(Describe(rest[..length]));
            rest = rest[length..];
        }

        chunk.Return();
        return string.Join(", ", frames);
    }

    private List<string> TakeAll()
    {
        List<string> writes = [];
        while (Take() is { } write)
        {
            writes.Add(write);
        }

        return writes;
    }

    private List<string> TakeFrames() => [.. TakeAll().SelectMany(static write => write.Split(", "))];
}
