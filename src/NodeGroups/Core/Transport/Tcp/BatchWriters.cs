namespace NodeGroups.Transport;

/// <summary>The writers that start at the end of a batch of the node's loop. Only the loop uses it.</summary>
/// <remarks>
/// A single frame, or a few small ones, are written on the loop's thread: another thread would cost more, and the socket
/// never blocks. With more, the loop continues while other threads write.
/// </remarks>
internal sealed class BatchWriters
{
    private const int FewFrames = 8;
    private const int FewBytes = 8 * 1024;

    private readonly List<TcpConnection> _writers = [];
    private int _frames;
    private long _bytes;

    /// <summary>Counts a frame of this batch.</summary>
    public void Count(int bytes)
    {
        _frames++;
        _bytes += bytes;
    }

    /// <summary>Adds a writer that has been activated.</summary>
    public void Add(TcpConnection writer) => _writers.Add(writer);

    /// <summary>Starts the writers.</summary>
    public void Start()
    {
        bool writesHere = _frames == 1 || (_frames <= FewFrames && _bytes <= FewBytes);
        foreach (TcpConnection writer in _writers)
        {
            if (writesHere)
            {
                writer.RunWriter();
            }
            else
            {
                writer.StartWriter();
            }
        }

        _writers.Clear();
        (_frames, _bytes) = (0, 0);
    }
}
