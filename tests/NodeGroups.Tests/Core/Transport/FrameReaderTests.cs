using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>The time limit of a frame, with a clock that advances on each read.</summary>
[NonParallelizable]
internal sealed class FrameReaderTests
{
    private const int FrameBytes = 1024 * 1024;
    private const int Seconds = 9;

    [Test]
    public async Task Byte_now_and_then_should_not_count_as_progress()
    {
        int[] waits = await WaitsAsync(bytes: 1, reads: 100);
        Assert.That(waits, Is.EqualTo(Enumerable.Range(0, 100).Select(i => i * Seconds)));
    }

    [Test]
    public async Task Slow_but_steady_frame_should_be_received()
    {
        int[] waits = await WaitsAsync(bytes: FrameReader.ProgressBytes / 4, reads: 200);
        Assert.That(waits.Max(), Is.EqualTo(3 * Seconds));
    }

    [Test]
    public async Task Frame_that_is_announced_should_take_no_memory_before_it_comes()
    {
        await WaitsAsync(bytes: 1, reads: 4);
        long before = GC.GetAllocatedBytesForCurrentThread();
        await WaitsAsync(bytes: 1, reads: 4);
        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan(FrameBytes / 8));
    }

    [Test]
    public async Task Bytes_of_an_unfinished_frame_should_be_counted_from_its_start()
    {
        FrameReader? reader = null;
        List<(long Began, long Bytes)> seen = [];
        Trickle stream = new(FrameReader.ProgressBytes / 4, () =>
        {
            seen.Add((reader!.PartialStart, reader.PartialBytes));
            return seen.Count <= 8;
        });
        using (reader = new FrameReader(stream, FrameBytes, () => seen.Count + 1))
        {
            await reader.ReadAsync(default);
        }

        Assert.That(seen[0], Is.EqualTo((0L, 0L)));
        Assert.That(seen[^1], Is.EqualTo((2L, 2L * FrameReader.ProgressBytes)));
    }

    [TestCase(100, 50, "")]
    [TestCase(59, 50, "a")]
    [TestCase(30, 50, "a b")]
    [TestCase(0, 50, "a b")]
    [TestCase(0, 5, "")]
    public void Slowest_frames_should_go_when_all_hold_too_much(int limit, int deadline, string expected)
    {
        List<(string Owner, long Bytes, long Began)> frames = [("b", 20, 20), ("c", 20, 60), ("a", 20, 10)];
        Assert.That(string.Join(' ', PartialFrames.Choose(frames, limit, deadline)), Is.EqualTo(expected));
    }

    [Test]
    public void Frame_that_waits_for_the_inbox_should_not_count_as_the_slowest()
    {
        List<(string Owner, long Bytes, long Start)> frames = [("waiting", 20, 0), ("slow", 20, 10)];

        Assert.That(PartialFrames.Choose(frames, limit: 30, deadline: 50), Is.EqualTo(["slow"]));
    }

    /// <summary>Reads a large frame whose bytes come by so many at a time, each time after nine seconds.</summary>
    /// <returns>For how many seconds there had been no progress, at each read after the first.</returns>
    private static async Task<int[]> WaitsAsync(int bytes, int reads)
    {
        int now = 1;
        List<int> waits = [];
        FrameReader? reader = null;
        Trickle stream = new(bytes, () =>
        {
            waits.Add(reader!.PartialSince == 0 ? -1 : now - (int)reader.PartialSince);
            now += Seconds;
            return waits.Count <= reads;
        });
        using (reader = new FrameReader(stream, FrameBytes, () => now))
        {
            Assert.That(await reader.ReadAsync(default), Is.EqualTo(FrameReadResult.Truncated));
        }

        Assert.That(waits[0], Is.EqualTo(-1), "nothing had come yet");
        return [.. waits.Skip(1)];
    }

    /// <summary>The beginning of a frame, in small pieces.</summary>
    private sealed class Trickle(int pieceBytes, Func<bool> hasMore) : MemoryStream
    {
        private static readonly byte[] s_frame = TestNode.Frame(1, FrameBytes);
        private int _read;

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            int count = buffer.IsEmpty || !hasMore() ? 0 : Math.Min(pieceBytes, buffer.Length);
            s_frame.AsSpan(_read, count).CopyTo(buffer.Span);
            _read += count;
            return new ValueTask<int>(count);
        }
    }
}
