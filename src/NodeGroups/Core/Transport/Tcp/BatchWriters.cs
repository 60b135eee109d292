namespace NodeGroups.Transport;

/// <summary>The writers that start at the end of a batch of the node's loop. Only the loop uses it.</summary>
/// <remarks>
/// A single frame is written on the loop's thread: another thread would cost more, and the socket never blocks.
/// With more frames, the loop continues while other threads write.
/// </remarks>
internal sealed class BatchWriters
{
    private readonly List<TcpConnection> _writers = [];
    private int _frames;

    /// <summary>Counts a frame of this batch.</summary>
    public void Count() => _frames++;

    /// <summary>Adds a writer that has been activated.</summary>
    public void Add(TcpConnection writer) => _writers.Add(writer);

    /// <summary>Starts the writers.</summary>
    public void Start()
    {
        if (_writers.Count == 1 && _frames == 1)
        {
            _writers[0].RunWriter();
        }
        else
        {
            foreach (TcpConnection writer in _writers)
            {
                writer.StartWriter();
            }
        }

        _writers.Clear();
        _frames = 0;
    }
}
