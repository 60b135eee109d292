using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;

namespace CustomTransportSample;

/// <summary>A queue of frames that is limited by their size. The last frame may exceed the limit, so that any frame fits
/// into an empty lane. Thread-safe.</summary>
internal sealed class Lane(int byteLimit)
{
    private readonly Channel<byte[]> _frames = Channel.CreateUnbounded<byte[]>();
    private readonly Channel<bool> _hasShrunk = Channel.CreateBounded<bool>(1);

    // A lock that senders get in the order in which they came, so that their frames stay in order.
    private readonly Channel<bool> _turn = Channel.CreateBounded<bool>(1);
    private long _bytes;

    public bool IsFull => Volatile.Read(ref _bytes) >= byteLimit;

    /// <summary>Waits for room, and queues a frame.</summary>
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

    /// <summary>Refuses further frames, also those that wait for room.</summary>
    public void Close()
    {
        _frames.Writer.TryComplete();
        _hasShrunk.Writer.TryComplete();
    }
}
