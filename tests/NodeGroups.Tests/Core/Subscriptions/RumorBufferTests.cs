using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Tests;

[NonParallelizable]
internal sealed class RumorBufferTests
{
    private static readonly RumorMessage s_first = new("g", new NodeId(1, 2), 5, 1, RumorKind.Message, "t", default);

    [TestCase(2, 100)]
    [TestCase(100, 2)]
    public void Limit_should_drop_single_rumors_of_a_run(int limit, int bytesLimit)
    {
        RumorBuffer buffer = new(limit, bytesLimit);

        RumorRun run = new(s_first, 3, new byte[] { 1, 0, 50, 1, 0, 60, 1, 0, 70 });
        int dropped = Add(buffer, new BufferedRun(run));
        buffer.TryTake(scratch: null, out BufferedRumor oldest);

        Assert.That((dropped, oldest.Id.Sequence, oldest.Payload.Span[0], buffer.Bytes), Is.EqualTo((1, 6, 60, 1)));
    }

    [Test]
    public void Payload_should_stay_when_frame_and_buffer_are_used_again()
    {
        RumorBuffer buffer = new(10, 100);
        byte[] frame = [1, 0, 50];
        Add(buffer, new BufferedRun(new RumorRun(s_first, 1, frame)));
        frame[2] = 60;

        buffer.TryTake(scratch: null, out BufferedRumor kept);
        Add(buffer, new BufferedRun(new RumorRun(s_first, 1, frame)));

        Assert.That(kept.Payload.Span[0], Is.EqualTo(50));
    }

    [Test]
    public void Runs_that_are_put_back_should_come_first_without_a_copy_of_the_queue()
    {
        RumorBuffer buffer = new(10_000, 1 << 20);
        for (ulong sequence = 1; sequence <= 10_000; sequence++)
        {
            Add(buffer, new BufferedRun(s_first with { Sequence = sequence }));
        }

        buffer.TryTakeRun(out BufferedRun first);
        buffer.TryTakeRun(out BufferedRun second);
        long before = GC.GetAllocatedBytesForCurrentThread();
        buffer.PutBack(second);
        buffer.PutBack(first);

        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan(1000));
        Assert.That(
            Enumerable.Range(0, 4).Select(_ => buffer.TryTakeRun(out BufferedRun run) ? run.NextId.Sequence : 0)
                .ToArray(),
            Is.EqualTo([1, 2, 3, 4]));
    }

    [Test]
    public void Run_should_allocate_nothing_for_each_rumor()
    {
        const int Count = 1000;
        RumorBuffer buffer = new(Count, 1 << 20);
        PayloadBuffer room = new();
        RumorRun run = new(s_first, Count, Enumerable.Repeat<byte[]>([1, 0, 9], Count).SelectMany(x => x).ToArray());
        Pass();

        long before = GC.GetAllocatedBytesForCurrentThread();
        Pass();

        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan(Count));

        void Pass()
        {
            Add(buffer, new BufferedRun(run));
            while (buffer.Count > 0)
            {
                buffer.TryTake(room, out _);
            }
        }
    }

    [Test]
    public void Shared_runs_should_take_no_memory_for_a_further_buffer()
    {
        RumorBuffer[] buffers = [.. Enumerable.Range(0, 100).Select(static _ => new RumorBuffer(1000, 1 << 20))];
        BufferedRun run = new(new RumorRun(s_first, 2, new byte[] { 1, 0, 50, 1, 0, 60 }), isShared: true);

        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int i = 0; i < 500; i++)
        {
            RunQueue.Link? link = null;
            foreach (RumorBuffer buffer in buffers)
            {
                buffer.Add(run, ref link);
            }
        }

        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan(500 * BufferedRun.EntryBytes));
    }

    [Test]
    public void Buffers_that_share_runs_should_each_return_their_own_rumors_in_order()
    {
        Random random = new(1);
        List<(RumorBuffer Buffer, Queue<ulong> Expected)> readers = [];
        for (ulong sequence = 1; sequence < 5000; sequence += 2)
        {
            if (sequence % 500 == 1)
            {
                readers.Add((new RumorBuffer(5000, 1 << 20), []));
            }

            byte[] payloads = [1, 0, (byte)sequence, 1, 0, (byte)(sequence + 1)];
            BufferedRun run = new(new RumorRun(s_first with { Sequence = sequence }, 2, payloads), readers.Count > 1);
            RunQueue.Link? link = null;
            foreach ((RumorBuffer buffer, Queue<ulong> expected) in readers)
            {
                buffer.Add(run, ref link);
                expected.Enqueue(sequence);
                expected.Enqueue(sequence + 1);
                for (int reads = random.Next(5); reads > 0 && expected.TryDequeue(out ulong next); reads--)
                {
                    buffer.TryTake(scratch: null, out BufferedRumor rumor);
                    Assert.That((rumor.Id.Sequence, rumor.Payload.Span[0]), Is.EqualTo((next, (byte)next)));
                }

                Assert.That(buffer.Count, Is.EqualTo(expected.Count));
            }
        }
    }

    private static int Add(RumorBuffer buffer, BufferedRun run)
    {
        RunQueue.Link? link = null;
        return buffer.Add(run, ref link);
    }
}
