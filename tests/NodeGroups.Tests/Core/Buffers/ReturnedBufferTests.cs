using System.Buffers;
using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Runtime;

/// <summary>In tests the pool overwrites what is returned, so an early return shows.</summary>
[NonParallelizable]
internal sealed class ReturnedBufferTests
{
    [Test]
    public void Pool_should_overwrite_a_returned_array()
    {
        BufferPool pool = new(0, TimeProvider.System);
        byte[] array = pool.Rent(8192);
        Array.Clear(array);

        pool.Return(array);

        Assert.That(array.Distinct(), Is.EqualTo([BufferPool.Filler]));
    }

    [Test]
    public async Task Batch_should_be_returned_only_after_its_run_is_read()
    {
        await using MemoryCluster cluster = new();
        Node[] nodes = await cluster.StartManyAsync(2);
        await using ISubscription<ReadOnlyMemory<byte>> subscription = nodes[0].All.Subscribe(Topic.CreateBytes("t"));
        RumorMessage first = new(GroupName.All, nodes[1].Id, 1, 1, RumorKind.Message, "t", default);
        ArrayBufferWriter<byte> frame = new();
        MessageCodec.Encode(nodes[0].Id, new RumorRun(first, 3, new byte[] { 1, 0, 50, 1, 0, 60, 1, 0, 70 }), frame);
        Memory<byte> pooled = BufferPool.Shared.Rent(8192).AsMemory(0, frame.WrittenCount);
        frame.WrittenMemory.CopyTo(pooled);

        ((InMemoryTransport)nodes[0].Context.Transport).Inbox.Post(
            new InboundBatch(new Peer(nodes[1].Id, nodes[1].Address), pooled, 1, PeerSignal.None, IsPooled: true));

        Assert.That(
            await subscription.Take(3).Select(static rumor => rumor.Value.Span[0]).ToArrayAsync(cluster.Token),
            Is.EqualTo([50, 60, 70]));
    }
}
