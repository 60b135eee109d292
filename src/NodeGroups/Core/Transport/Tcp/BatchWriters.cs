namespace NodeGroups.Transport;

/// <summary>Defers writing to TCP connections until the node's loop ends its batch of inputs, so that the batch's
/// frames share socket writes. Only the node's loop may use it.</summary>
/// <remarks>A single frame, or a few small frames, are written on the loop's thread: a thread switch would cost more,
/// and the socket never blocks. Larger batches are written on the thread pool.</remarks>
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
