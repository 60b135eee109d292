using NodeGroups.Gossip;
using NodeGroups.Protocol;

namespace NodeGroups.Tests.Gossip;

[NonParallelizable]
internal sealed class PayloadArenaTests
{
    [Test]
    public void Payloads_should_stay_as_they_are_until_they_are_released([Range(1, 10)] int seed)
    {
        DeterministicRandom random = new((ulong)seed);
        PayloadArena memory = new();
        List<(ReadOnlyMemory<byte> Copy, byte[] Payload, PayloadArena.Block Block)> kept = [];
        for (int i = 0; i < 20_000; i++)
        {
            if (kept.Count > random.NextInt32(2_000))
            {
                int index = random.NextInt32(kept.Count);
                Assert.That(kept[index].Copy.Span.SequenceEqual(kept[index].Payload), Is.True);
                memory.Release(kept[index].Block);
                kept.RemoveAt(index);
                continue;
            }

            byte[] payload = new byte[random.NextInt32(PayloadArena.PayloadLimit + 1)];
            payload.AsSpan().Fill((byte)i);
            kept.Add((memory.Add(payload, out PayloadArena.Block block), payload, block));
        }

        Assert.That(kept.All(one => one.Copy.Span.SequenceEqual(one.Payload)), Is.True);
    }

    [Test]
    public void Larger_payload_should_take_the_memory_of_a_released_one_that_fits_closely()
    {
        PayloadArena memory = new();
        _ = memory.Add(new byte[10_000], out PayloadArena.Block released);
        memory.Release(released);

        _ = memory.Add(new byte[5_000], out PayloadArena.Block half);
        _ = memory.Add(new byte[9_000], out PayloadArena.Block similar);
        _ = memory.Add(new byte[9_000], out PayloadArena.Block next);

        Assert.That(similar, Is.SameAs(released));
        Assert.That((PayloadArena.Block[])[half, similar, next], Is.Unique);
    }

    [Test]
    public void Stream_should_use_the_same_memory_again()
    {
        PayloadArena memory = new();
        Queue<PayloadArena.Block> kept = new(2_000);
        byte[] payload = new byte[64];
        long before = 0;
        for (int i = 0; i < 200_000; i++)
        {
            before = i == 20_000 ? GC.GetAllocatedBytesForCurrentThread() : before;
            _ = memory.Add(payload, out PayloadArena.Block block);
            kept.Enqueue(block);
            if (kept.Count > 1_000)
            {
                memory.Release(kept.Dequeue());
            }
        }

        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan(10_000));
    }
}
