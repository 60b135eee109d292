namespace NodeGroups.Processes;

/// <summary>Reads lines from a stream in bounded memory. A line that exceeds the limit is returned in pieces.</summary>
internal sealed class LineReader(Stream stream, int lineBytesLimit)
{
    private byte[] _buffer = new byte[Math.Min(4096, lineBytesLimit)];
    private int _start;
    private int _end;
    private Thread? _ownThread;

    /// <summary>Reads the next line, without its end.</summary>
    /// <returns>The line; null at the end of the stream, and when the stream fails, as a pipe to a dead process
    /// does.</returns>
    public async ValueTask<string?> ReadAsync(CancellationToken cancellationToken)
    {
        int searched = 0;
        while (true)
        {
            int found = _buffer.AsSpan(_start + searched, _end - _start - searched).IndexOf((byte)'\n');
            if (found >= 0)
            {
                return Take(searched + found, skip: 1);
            }

            searched = _end - _start;
            if (searched == lineBytesLimit)
            {
                return Take(searched, skip: 0);
            }

            CompactBuffer(searched);
            int read = await FillAsync(cancellationToken).ConfigureAwait(false);
            if (read == 0)
            {
                return searched == 0 ? null : Take(searched, skip: 0);
            }

            _end += read;
        }
    }

    private void CompactBuffer(int used)
    {
        _buffer.AsSpan(_start, used).CopyTo(_buffer);
        _start = 0;
        _end = used;
        if (used == _buffer.Length)
        {
            Array.Resize(ref _buffer, Math.Min(2 * used, lineBytesLimit));
        }
    }

    private async ValueTask<int> FillAsync(CancellationToken cancellationToken)
    {
        try
        {
            // The pipes of a process are synchronous on Windows, where ReadAsync would block a thread of the pool.
            return stream is FileStream { IsAsync: false }
                ? await ReadOnOwnThreadAsync(cancellationToken).ConfigureAwait(false)
                : await stream.ReadAsync(_buffer.AsMemory(_end), cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is IOException or ObjectDisposedException
            || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return 0;
        }
    }

    /// <summary>The caller continues on the thread that did the read, so one dedicated thread serves all its
    /// reads.</summary>
    private Task<int> ReadOnOwnThreadAsync(CancellationToken cancellationToken) => Thread.CurrentThread == _ownThread
        ? Task.FromResult(ReadHere())
        : Task.Factory.StartNew(ReadHere, cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private int ReadHere()
    {
        _ownThread = Thread.CurrentThread;
        return stream.Read(_buffer.AsSpan(_end));
    }

    private string Take(int length, int skip)
    {
        ReadOnlySpan<byte> line = _buffer.AsSpan(_start, length);
        _start += length + skip;
        return Utf8Text.Read(line is [.. var text, (byte)'\r'] ? text : line);
    }
}
