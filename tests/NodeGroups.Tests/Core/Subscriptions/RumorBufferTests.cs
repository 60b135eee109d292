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

        int dropped = buffer.Add(new RumorRun(s_first, 3, new byte[] { 1, 0, 50, 1, 0, 60, 1, 0, 70 }));
        buffer.TryTake(room: null, out BufferedRumor oldest);

        Assert.That((dropped, oldest.Id.Sequence, oldest.Payload.Span[0], buffer.Bytes), Is.EqualTo((1, 6, 60, 1)));
    }

    [Test]
    public void Payload_should_stay_when_frame_and_buffer_are_used_again()
    {
        RumorBuffer buffer = new(10, 100);
        byte[] frame = [1, 0, 50];
        buffer.Add(new RumorRun(s_first, 1, frame));
        frame[2] = 60;

        buffer.TryTake(room: null, out BufferedRumor kept);
        buffer.Add(new RumorRun(s_first, 1, frame));

        Assert.That(kept.Payload.Span[0], Is.EqualTo(50));
    }

    [Test]
    public void Runs_that_are_put_back_should_come_first_without_a_copy_of_the_queue()
    {
        RumorBuffer buffer = new(10_000, 1 << 20);
        for (ulong sequence = 1; sequence <= 10_000; sequence++)
        {
            buffer.Add(s_first with { Sequence = sequence });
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
            buffer.Add(run);
            while (buffer.Count > 0)
            {
                buffer.TryTake(room, out _);
            }
        }
    }
}
