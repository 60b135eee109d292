namespace CustomTransportSample;

/// <summary>Counts sent bytes and dropped frames, which the node cannot observe in a custom transport.
/// Thread-safe.</summary>
public sealed class Traffic
{
    private long _bytesSent;
    private long _framesDropped;

    /// <summary>Gets the size of all frames that were written to a socket.</summary>
    public long BytesSent => Volatile.Read(ref _bytesSent);

    /// <summary>Gets the number of frames that were dropped because their lane was full or their connection had
    /// ended.</summary>
    public long FramesDropped => Volatile.Read(ref _framesDropped);

    internal void CountSent(int bytes) => Interlocked.Add(ref _bytesSent, bytes);

    internal void CountDropped() => Interlocked.Increment(ref _framesDropped);
}
