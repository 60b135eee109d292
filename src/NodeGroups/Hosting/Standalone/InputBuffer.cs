namespace NodeGroups.Processes;

/// <summary>
/// A bounded stream that passes standard input from a blocking reader thread to one asynchronous reader.
/// </summary>
/// <remarks>A pipe of <c>System.IO.Pipelines</c> would do, but each child process would have to load and compile
/// it.</remarks>
internal sealed class InputBuffer : Stream
{
    /// <summary>The number of unread bytes at which <see cref="Add"/> waits.</summary>
    public const int Limit = 64 * 1024;

    private readonly Queue<byte[]> _chunks = new();
    private TaskCompletionSource? _changed;
    private int _taken;
    private int _unread;
    private bool _hasEnded;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Adds at least one byte, and blocks while too many are unread.</summary>
    public void Add(ReadOnlySpan<byte> bytes)
    {
        lock (_chunks)
        {
            _chunks.Enqueue(bytes.ToArray());
            _unread += bytes.Length;
            _changed?.TrySetResult();
            while (_unread >= Limit)
            {
                Monitor.Wait(_chunks);
            }
        }
    }

    /// <summary>Ends the stream after the unread bytes.</summary>
    public void End()
    {
        lock (_chunks)
        {
            _hasEnded = true;
            _changed?.TrySetResult();
        }
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        await WhenReadable().WaitAsync(cancellationToken).ConfigureAwait(false);
        return Take(buffer.Span);
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Flush()
    {
    }

    private Task WhenReadable()
    {
        lock (_chunks)
        {
            return _unread > 0 || _hasEnded
                ? Task.CompletedTask
                : (_changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    private int Take(Span<byte> buffer)
    {
        lock (_chunks)
        {
            if (!_chunks.TryPeek(out byte[]? chunk))
            {
                return 0;
            }

            int count = Math.Min(buffer.Length, chunk.Length - _taken);
            chunk.AsSpan(_taken, count).CopyTo(buffer);
            _unread -= count;
            _taken += count;
            if (_taken == chunk.Length)
            {
                _chunks.Dequeue();
                _taken = 0;
            }

            Monitor.Pulse(_chunks);
            return count;
        }
    }
}
