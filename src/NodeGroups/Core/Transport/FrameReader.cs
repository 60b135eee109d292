using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Transport;

/// <summary>Splits a byte stream into length-prefixed frames. It holds no buffer while idle, and its buffer grows only
/// as bytes arrive.</summary>
internal sealed class FrameReader(Stream stream, int frameLimit, Func<long> now) : IDisposable
{
    /// <summary>The number of bytes that counts as progress of an unfinished frame. If any byte counted, a trickle
    /// could keep most of a frame in memory forever.</summary>
    public const int ProgressBytes = 16_384;

    private const int SmallestBuffer = 4096;
    private const int LargestUsualBuffer = 262_144;

    /// <summary>The size of the next buffer. It adapts to the number of bytes that arrive at a time.</summary>
    private int _nextBufferSize = SmallestBuffer;
    private byte[]? _buffer;
    private int _filled;
    private long _partialSince;
    private long _partialBytes;
    private long _partialStart;

    /// <summary>Gets the frames of the last read, back to back in a pooled array that the caller owns.</summary>
    public ReadOnlyMemory<byte> Frames { get; private set; }

    public int FrameCount { get; private set; }

    /// <summary>Gets the time of the unfinished frame's last progress; 0 if there is no such frame.</summary>
    public long PartialSince => Volatile.Read(ref _partialSince);

    /// <summary>Gets the time at which the unfinished frame started; 0 if there is none.</summary>
    public long PartialStart => Volatile.Read(ref _partialStart);

    /// <summary>Gets the received size of the unfinished frame at its last progress.</summary>
    public long PartialBytes => Volatile.Read(ref _partialBytes);

    /// <summary>Gets the invalid length prefix that was read.</summary>
    public uint BadLength { get; private set; }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<FrameReadResult> ReadAsync(CancellationToken cancellationToken)
    {
        Frames = default;
        FrameReadResult? result;
        while ((result = TakeFrames()) is null)
        {
            if (_filled == 0)
            {
                // A zero-byte read waits for data without holding a buffer.
                _ = await stream.ReadAsync(Memory<byte>.Empty, cancellationToken).ConfigureAwait(false);
            }
            else
            {
                RecordPart();
            }

            int read = await stream.ReadAsync(GetFreeSpace(), cancellationToken).ConfigureAwait(false);
            if (read == 0)
            {
                return _filled == 0 ? FrameReadResult.End : FrameReadResult.Truncated;
            }

            _filled += read;
        }

        return result.Value;
    }

    public void Dispose()
    {
        if (_buffer is not null)
        {
            BufferPool.Shared.Return(_buffer);
        }

        (_buffer, _filled) = (null, 0);
    }

    /// <summary>Moves the whole frames at the start of the buffer to <see cref="Frames"/>, and the rest to a new
    /// buffer.</summary>
    /// <returns>Null if more bytes are needed.</returns>
    private FrameReadResult? TakeFrames()
    {
        FrameReadResult? stop = Measure(out int end);
        if (FrameCount == 0)
        {
            _filled = stop is null ? _filled : 0;
            return stop;
        }

        byte[] frames = _buffer!;
        _nextBufferSize = Math.Clamp(
            Math.Max(2 * _filled, _nextBufferSize - (_nextBufferSize / 4)), SmallestBuffer, LargestUsualBuffer);
        _filled -= end;
        _buffer = _filled == 0 ? null : Copy(frames.AsSpan(end, _filled), _nextBufferSize);
        if (frames.Length > 4 * end)
        {
            // Queues count only the bytes of frames, so frames must not keep a much larger array alive.
            byte[] large = frames;
            frames = Copy(large.AsSpan(0, end), end);
            BufferPool.Shared.Return(large);
        }

        Frames = frames.AsMemory(0, end);
        Volatile.Write(ref _partialStart, 0);
        ResetStallTimer(_filled);
        return FrameReadResult.Frames;
    }

    private Memory<byte> GetFreeSpace()
    {
        _buffer ??= BufferPool.Shared.Rent(_nextBufferSize);
        if (_filled == _buffer.Length)
        {
            byte[] full = _buffer;
            _buffer = Copy(full, 2 * full.Length);
            BufferPool.Shared.Return(full);
        }

        return _buffer.AsMemory(_filled);
    }

    private static byte[] Copy(ReadOnlySpan<byte> bytes, int leastSize)
    {
        byte[] copy = BufferPool.Shared.Rent(Math.Max(bytes.Length, leastSize));
        bytes.CopyTo(copy);
        return copy;
    }

    /// <summary>Records the start and the progress of an unfinished frame.</summary>
    private void RecordPart()
    {
        if (_filled - _partialBytes >= ProgressBytes)
        {
            ResetStallTimer(_filled);
        }

        if (_partialSince == 0)
        {
            Volatile.Write(ref _partialSince, Math.Max(1, now()));
            Volatile.Write(ref _partialStart, _partialStart == 0 ? _partialSince : _partialStart);
        }
    }

    /// <summary>Resets the stall timer, which starts again at the next read.</summary>
    private void ResetStallTimer(long bytes)
    {
        Volatile.Write(ref _partialBytes, bytes);
        Volatile.Write(ref _partialSince, 0);
    }

    /// <summary>Counts the whole frames at the start, and checks what follows them.</summary>
    /// <returns>Null if more bytes may complete another frame.</returns>
    private FrameReadResult? Measure(out int end)
    {
        for ((end, FrameCount) = (0, 0); _filled - end >= sizeof(uint); FrameCount++)
        {
            uint length = BinaryPrimitives.ReadUInt32LittleEndian(_buffer.AsSpan(end));
            if (length < FrameHeader.Size || length > frameLimit)
            {
                BadLength = length;
                return length == 0 ? FrameReadResult.CloseMarker : FrameReadResult.BadLength;
            }

            if (length > _filled - end)
            {
                break;
            }

            end += (int)length;
        }

        return null;
    }
}
