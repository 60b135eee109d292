using NodeGroups.Protocol;

namespace NodeGroups.Tests.Transport;

/// <summary>The contract of every transport, also of an application's own.</summary>
public abstract class PublicContractTests
{
    protected ITransportFactory Factory { get; private set; } = null!;

    protected abstract ITransportFactory CreateFactory();

    [SetUp]
    public void CreateNetwork() => Factory = CreateFactory();

    [Test]
    public async Task Transport_should_deliver_in_order_and_name_the_sender()
    {
        await using TestNode a = await TestNode.OpenAsync(Factory, 1);
        await using TestNode b = await TestNode.OpenAsync(Factory, 2);
        for (uint i = 0; i < 5000; i++)
        {
            await a.SendAsync(b, TestNode.Frame(i));
        }

        for (uint i = 0; i < 5000; i++)
        {
            ReceivedFrame got = await b.NextFrameAsync();
            Assert.That(TestNode.Number(got), Is.EqualTo(i));
            Assert.That(got.From, Is.EqualTo(new Peer(a.Id, a.Address)));
        }
    }

    [Test]
    public async Task Transport_should_lose_nothing_when_both_dial_at_once()
    {
        for (uint round = 0; round < 50; round++)
        {
            await using TestNode a = await TestNode.OpenAsync(Factory, 1);
            await using TestNode b = await TestNode.OpenAsync(Factory, 2);
            await Task.WhenAll(SendManyAsync(a, b), SendManyAsync(b, a));
            await Task.WhenAll(ReceiveManyAsync(a), ReceiveManyAsync(b));
        }

        static Task SendManyAsync(TestNode from, TestNode to) => Task.Run(async () =>
        {
            for (uint i = 0; i < 200; i++)
            {
                await from.SendAsync(to, TestNode.Frame(i));
            }
        });

        static async Task ReceiveManyAsync(TestNode node)
        {
            HashSet<uint> seen = [];
            while (seen.Count < 200)
            {
                Assert.That(seen.Add(TestNode.Number(await node.NextFrameAsync())), Is.True);
            }
        }
    }

    [Test]
    public async Task Transport_should_carry_a_frame_at_the_limit_and_refuse_a_larger_one()
    {
        await using TestNode a = await TestNode.OpenAsync(Factory, 1);
        await using TestNode b = await TestNode.OpenAsync(Factory, 2);
        int limit = new TransportLimits().FrameBytes;
        await a.SendAsync(b, TestNode.Frame(7, limit));
        Assert.That((await b.NextFrameAsync()).Frame.Length, Is.EqualTo(limit));
        Assert.That(async () => await a.SendAsync(b, TestNode.Frame(8, limit + 1)), Throws.ArgumentException);
    }

    [TestCase(4, int.MaxValue)]
    [TestCase(int.MaxValue / 1024, 200_000)]
    public async Task Transport_should_hold_the_sender_back_when_the_reader_is_slow(int frames, int bytes)
    {
        TransportLimits limits = new()
        {
            SendQueueBytes = 65_536,
            ReceiveQueueFrames = frames,
            ReceiveQueueBytes = bytes,
        };
        await using TestNode a = await TestNode.OpenAsync(Factory, 1, limits: limits);
        await using TestNode b = await TestNode.OpenAsync(Factory, 2, limits: limits);
        ValueTask send;
        uint sent = 0;
        do
        {
            send = a.SendAsync(b, TestNode.Frame(sent++, 60_000));
        }
        while (send.IsCompletedSuccessfully);

        Task waiting = send.AsTask();
        for (uint i = 0; i < sent; i++)
        {
            Assert.That(TestNode.Number(await b.NextFrameAsync()), Is.EqualTo(i));
        }

        await waiting;
    }

    [Test]
    public async Task Membership_lane_should_overtake_others()
    {
        TransportLimits limits = new() { ReceiveQueueFrames = 4, SendQueueBytes = 64 * 1024 * 1024 };
        await using TestNode a = await TestNode.OpenAsync(Factory, 1, limits: limits);
        await using TestNode b = await TestNode.OpenAsync(Factory, 2, limits: limits);
        const uint bulk = 600;
        for (uint i = 0; i < bulk; i++)
        {
            await a.SendAsync(b, TestNode.Frame(i, 60_000));
        }

        await a.SendAsync(b, TestNode.Frame(bulk, membership: true));
        uint before = 0;
        while (TestNode.Number(await b.NextFrameAsync()) != bulk)
        {
            before++;
        }

        Assert.That(before, Is.LessThan(bulk));
    }

    [Test]
    public async Task Transport_should_deliver_what_is_queued_when_it_is_disposed()
    {
        const uint count = 30;
        TransportLimits slow = new() { ReceiveQueueFrames = 4 };
        TestNode a = await TestNode.OpenAsync(Factory, 1);
        await using TestNode b = await TestNode.OpenAsync(Factory, 2, limits: slow);
        await a.SendAsync(b, TestNode.Frame(0));
        await b.NextFrameAsync();
        for (uint i = 1; i <= count; i++)
        {
            await a.SendAsync(b, TestNode.Frame(i, 20_000));
        }

        Task disposing = a.DisposeAsync().AsTask();
        for (uint i = 1; i <= count; i++)
        {
            Assert.That(TestNode.Number(await b.NextFrameAsync()), Is.EqualTo(i));
        }

        await disposing;
    }

    [Test]
    public async Task Transport_should_deliver_what_is_sent_to_a_new_peer_just_before_it_is_disposed()
    {
        TestNode a = await TestNode.OpenAsync(Factory, 1);
        await using TestNode b = await TestNode.OpenAsync(Factory, 2);
        for (uint i = 0; i < 100; i++)
        {
            await a.SendAsync(b, TestNode.Frame(i));
        }

        await a.DisposeAsync();
        for (uint i = 0; i < 100; i++)
        {
            Assert.That(TestNode.Number(await b.NextFrameAsync()), Is.EqualTo(i));
        }
    }

    [Test]
    public async Task Transport_should_name_the_address_that_is_in_use()
    {
        await using TestNode a = await TestNode.OpenAsync(Factory, 1);
        Assert.That(
            async () => await TestNode.OpenAsync(Factory, 2, port: a.Address.Port),
            Throws.TypeOf<TransportException>().With.Message.Contains(a.Address.ToString()));
    }

    [Test]
    public async Task Transport_should_end_its_stream_when_disposed_twice()
    {
        TestNode a = await TestNode.OpenAsync(Factory, 1);
        await a.Transport.DisposeAsync();
        await a.Transport.DisposeAsync();
        await foreach (ReceivedFrame _ in a.Transport.ReceiveAllAsync(a.Cancel))
        {
            Assert.Fail("nothing was sent");
        }

        await a.Transport.SendAsync(a.Address, TestNode.Frame(1));
        await a.DisposeAsync();
    }
}
