using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

internal sealed class SendLaneTests
{
    [Test]
    public void What_usually_waits_together_should_leave_in_one_chunk()
    {
        SendLane lane = new(limit: 1_000_000);
        AddAndTake(lane, frames: 64);
        AddAndTake(lane, frames: 64);

        Assert.That(AddAndTake(lane, frames: 64), Is.EqualTo(1));
    }

    [Test]
    public void An_idle_lane_should_use_small_chunks_again()
    {
        SendLane lane = new(limit: 1_000_000);
        AddAndTake(lane, frames: 64);
        for (int i = 0; i < 100; i++)
        {
            AddAndTake(lane, frames: 1);
        }

        lane.TryAdd(new byte[100]);
        Assert.That(lane.TryTake(out SendChunk chunk), Is.True);
        Assert.That(chunk.Buffer, Has.Length.LessThanOrEqualTo(1024));
        chunk.Return();
    }

    private static int AddAndTake(SendLane lane, int frames)
    {
        for (int i = 0; i < frames; i++)
        {
            lane.TryAdd(new byte[100]);
        }

        int chunks = 0;
        for (; lane.TryTake(out SendChunk chunk); chunks++)
        {
            chunk.Return();
        }

        return chunks;
    }
}
