namespace NodeGroups.Transport;

/// <summary>Chooses which connections to abort when partly received frames together hold too much memory. Recently
/// started frames are spared.</summary>
internal static class PartialFrames
{
    /// <summary>Chooses the frames to abandon, oldest first, until the rest are within the limit.</summary>
    /// <param name="frames">The unfinished frames: owner, size and start.</param>
    /// <param name="limit">The number of bytes that they may hold together.</param>
    /// <param name="deadline">Frames that started after this time are kept, because many large frames may arrive at
    /// once.</param>
    public static IEnumerable<T> Choose<T>(List<(T Owner, long Bytes, long Start)> frames, long limit, long deadline)
    {
        long held = frames.Sum(frame => frame.Bytes);

        // A frame has no start while its connection waits for this node's inbox. That delay is not the peer's.
        IEnumerable<(T Owner, long Bytes, long Start)> started = frames.Where(frame => frame.Start != 0);
        foreach ((T owner, long bytes, long start) in started.OrderBy(frame => frame.Start))
        {
            if (held <= limit || start > deadline)
            {
                yield break;
            }

            held -= bytes;
            yield return owner;
        }
    }
}
