using System.Buffers;
using System.Buffers.Binary;

namespace NodeGroups.Routing;

/// <summary>Sends the frames of all streams to one instance in order, and packs them into few messages.
/// Thread-safe.</summary>
/// <remarks>Each message can cost a socket write. So the head, body and end of a small response should leave
/// together.</remarks>
/// <param name="send">Sends a message; false if the instance cannot get it.</param>
/// <param name="onFailed">Runs if a message was not sent.</param>
internal sealed class FrameSender(Func<ReadOnlyMemory<byte>, ValueTask<bool>> send, Action onFailed)
    : IThreadPoolWorkItem
{
    /// <summary>The kind, the stream's number and the length.</summary>
    public const int HeaderBytes = 1 + sizeof(long) + sizeof(int);

    private const int MessageBytes = 64 * 1024;

    private readonly Lock _lock = new();
    private readonly Queue<ArraySegment<byte>> _full = [];
    private byte[]? _open;
    private int _openBytes;
    private long _pendingBytes;
    private bool _isScheduled;
    private bool _isSending;

    /// <summary>Gets the bytes that the channel has not accepted yet.</summary>
    public long PendingBytes => Volatile.Read(ref _pendingBytes);

    /// <summary>Reads the first frame of a message, and removes it.</summary>
    public static ReadOnlySpan<byte> Read(scoped ref ReadOnlySpan<byte> message, out FrameKind kind, out long number)
    {
        kind = (FrameKind)message[0];
        number = BinaryPrimitives.ReadInt64LittleEndian(message[1..]);
        int length = BinaryPrimitives.ReadInt32LittleEndian(message[(1 + sizeof(long))..]);
        ReadOnlySpan<byte> data = message.Slice(HeaderBytes, length);
        message = message[(HeaderBytes + length)..];
        return data;
    }

    /// <summary>Queues a frame, which another thread sends unless <see cref="Flush"/> comes first. If the caller will
    /// flush, no thread is requested.</summary>
    public void Post(FrameKind kind, long number, ReadOnlySpan<byte> data, bool willFlush = false)
    {
        lock (_lock)
        {
            Span<byte> frame = Append(HeaderBytes + data.Length);
            frame[0] = (byte)kind;
            BinaryPrimitives.WriteInt64LittleEndian(frame[1..], number);
            BinaryPrimitives.WriteInt32LittleEndian(frame[(1 + sizeof(long))..], data.Length);
            data.CopyTo(frame[HeaderBytes..]);
            if (willFlush || _isScheduled || _isSending)
            {
                return;
            }

            _isScheduled = true;
        }

        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: true);
    }

    /// <summary>Sends the queued frames on this thread, unless another thread is sending.</summary>
    public void Flush()
    {
        lock (_lock)
        {
            _isScheduled = false;
            if (_isSending || _pendingBytes == 0)
            {
                return;
            }

            _isSending = true;
        }

        _ = SendAllAsync();
    }

    void IThreadPoolWorkItem.Execute() => Flush();

    private Span<byte> Append(int bytes)
    {
        if (_open is not null && _openBytes + bytes > _open.Length)
        {
            _full.Enqueue(TakeOpen());
        }

        _open ??= ArrayPool<byte>.Shared.Rent(Math.Max(bytes, MessageBytes));
        _openBytes += bytes;
        _pendingBytes += bytes;
        return _open.AsSpan(_openBytes - bytes, bytes);
    }

    private ArraySegment<byte> TakeOpen()
    {
        ArraySegment<byte> message = new(_open!, 0, _openBytes);
        (_open, _openBytes) = (null, 0);
        return message;
    }

    private async Task SendAllAsync()
    {
        ArraySegment<byte> message = default;
        while (TryTakeNext(sentBytes: message.Count, out message))
        {
            bool isSent;
            try
            {
                isSent = await send(message).ConfigureAwait(false);
            }
            catch (Exception exception) when (exception is ObjectDisposedException or OutOfMemoryException)
            {
                isSent = false;
            }

            ArrayPool<byte>.Shared.Return(message.Array!);
            if (!isSent)
            {
                onFailed();
            }
        }
    }

    private bool TryTakeNext(int sentBytes, out ArraySegment<byte> message)
    {
        lock (_lock)
        {
            _pendingBytes -= sentBytes;
            if (!_full.TryDequeue(out message) && _open is not null)
            {
                message = TakeOpen();
            }

            _isSending = message.Count > 0;
            return _isSending;
        }
    }
}
