namespace NodeGroups.Transport;

/// <summary>Wraps a connection and records its first bytes, which reveal the other end's protocol. It also limits how
/// much TLS may read from an unauthenticated peer.</summary>
internal sealed class ProtocolSniffingStream(Stream inner) : Stream
{
    /// <summary>The maximum number of bytes to read before authentication. A chain of five large certificates has about
    /// 15,000.</summary>
    public const int Limit = 32 * 1024;

    /// <summary>The number of recorded bytes, enough for an unencrypted reject message.</summary>
    private const int Kept = 600;

    private byte[]? _opening = new byte[Kept];
    private int _received;
    private int _read;
    private int _total;
    private bool _isKnown;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Gets the first bytes received so far.</summary>
    public ReadOnlySpan<byte> FirstBytes => _opening.AsSpan(0, _received);

    /// <summary>Peeks at the first byte. The next read returns it again.</summary>
    /// <exception cref="EndOfStreamException">The other side closed the connection instead.</exception>
    public async ValueTask<byte> ReceiveFirstAsync(CancellationToken cancellationToken)
    {
        await inner.ReadExactlyAsync(_opening.AsMemory(0, 1), cancellationToken).ConfigureAwait(false);
        _received = 1;
        return _opening![0];
    }

    /// <summary>Stops recording and lifts the limit, because the protocol is known.</summary>
    public void StopRecording()
    {
        _isKnown = true;
        ReleaseOpening();
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _opening is null ? inner.ReadAsync(buffer, cancellationToken) : ReadOpeningAsync(buffer, cancellationToken);

    public override int Read(byte[] buffer, int offset, int count) =>
        throw new NotSupportedException("Only asynchronous reading is supported.");

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        inner.WriteAsync(buffer, cancellationToken);

    public override void Write(byte[] buffer, int offset, int count) => inner.Write(buffer, offset, count);

    public override Task FlushAsync(CancellationToken cancellationToken) => inner.FlushAsync(cancellationToken);

    public override void Flush() => inner.Flush();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            inner.Dispose();
        }

        base.Dispose(disposing);
    }

    private void ReleaseOpening()
    {
        if (_isKnown && _read == _received)
        {
            _opening = null;
        }
    }

    private async ValueTask<int> ReadOpeningAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        if (_read < _received)
        {
            int again = Math.Min(buffer.Length, _received - _read);
            _opening.AsMemory(_read, again).CopyTo(buffer);
            _read += again;
            ReleaseOpening();
            return again;
        }

        if (!_isKnown && _total == Limit)
        {
            throw new HandshakeException(
                TransportFailureReason.TooLarge,
                $"the peer sent {Limit} bytes without completing authentication. If it is a node, its certificates are "
                + "too large.");
        }

        Memory<byte> allowed = _isKnown ? buffer : buffer[..Math.Min(buffer.Length, Limit - _total)];
        int count = await inner.ReadAsync(allowed, cancellationToken).ConfigureAwait(false);
        _total += count;
        int kept = Math.Min(count, Kept - _received);
        buffer[..kept].CopyTo(_opening.AsMemory(_received));
        _received += kept;
        _read += kept;
        return count;
    }
}
