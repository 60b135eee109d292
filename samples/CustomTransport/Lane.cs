using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;

namespace CustomTransportSample;

/// <summary>A queue of outgoing frames with a limit in bytes. The last frame may exceed the limit, so that any frame
/// fits into an empty lane. Thread-safe.</summary>
internal sealed class Lane(int byteLimit)
{
    private readonly Channel<byte[]> _frames = Channel.CreateUnbounded<byte[]>();
    private readonly Channel<bool> _hasShrunk = Channel.CreateBounded<bool>(1);

    // A first-in, first-out lock, which keeps the frames of waiting senders in order.
    private readonly Channel<bool> _turn = Channel.CreateBounded<bool>(1);
    private long _bytes;

    public bool IsFull => Volatile.Read(ref _bytes) >= byteLimit;

    /// <summary>Waits until the lane has space, and queues a frame.</summary>
    /// <returns>False if the lane is closed.</returns>
    public async ValueTask<bool> AddAsync(byte[] frame, CancellationToken cancellationToken)
    {
        await _turn.Writer.WriteAsync(true, cancellationToken);
        try
        {
            while (IsFull && await _hasShrunk.Reader.WaitToReadAsync(cancellationToken))
            {
                _hasShrunk.Reader.TryRead(out _);
            }

            Interlocked.Add(ref _bytes, frame.Length);
            return _frames.Writer.TryWrite(frame);
        }
        finally
        {
            _turn.Reader.TryRead(out _);
        }
    }

    public bool TryTake([NotNullWhen(true)] out byte[]? frame)
    {
        if (!_frames.Reader.TryRead(out frame))
        {
            return false;
        }

        Interlocked.Add(ref _bytes, -frame.Length);
        _hasShrunk.Writer.TryWrite(true);
        return true;
    }

    /// <summary>Refuses further frames, including the frames of waiting senders.</summary>
    public void Close()
    {
        _frames.Writer.TryComplete();
        _hasShrunk.Writer.TryComplete();
    }
}
