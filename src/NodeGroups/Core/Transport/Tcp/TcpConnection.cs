using System.Net.Sockets;
using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>An established TCP connection to another node. It has a read loop, and a writer that runs only while frames
/// are queued.</summary>
internal sealed class TcpConnection(
    TcpTransport transport, Socket socket, Stream stream, HandshakeResult handshake, bool dialled)
    : IThreadPoolWorkItem
{
    private const int SliceBytes = 65_536;

    private readonly TaskCompletionSource _writeDone = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TcpPeer? _peer;
    private FrameReader? _reader;
    private int _abortSignal;
    private bool _isClosedByPeer;
    private long _lastActivity = transport.Now;
    private long _writeStarted;

    /// <summary>Gets the node at the other end.</summary>
    public Peer Remote { get; } = handshake.Peer;

    /// <summary>Gets whether this node opened the connection.</summary>
    public bool Dialled { get; } = dialled;

    /// <summary>Gets whether a dial has shown that the other node answers at the address it advertises.</summary>
    public bool IsProven { get; } = handshake.IsProven;

    /// <summary>Gets the numbers that identify this connection.</summary>
    public DialNumbers Numbers { get; } = handshake.Numbers;

    /// <summary>Gets what TLS has verified about the other node.</summary>
    public PeerProof Proof { get; } = handshake.Proof;

    /// <summary>Gets or sets whether the writer runs. The peer's lock guards it.</summary>
    public bool WriterActive { get; set; }

    /// <summary>Gets or sets whether no new frame may be written. The peer's lock guards it.</summary>
    public bool Draining
    {
        get;
        set
        {
            DrainingSince = field || !value ? DrainingSince : transport.Now;
            field = value;
        }
    }

    /// <summary>Gets when <see cref="Draining"/> started, in milliseconds of the transport's clock.</summary>
    public long DrainingSince { get; private set; }

    /// <summary>Gets the time of the handshake, in milliseconds of the transport's clock.</summary>
    public long Opened { get; } = transport.Now;

    /// <summary>Gets the time of the last frame, in milliseconds of the transport's clock.</summary>
    public long LastActivity => Volatile.Read(ref _lastActivity);

    public bool IsAborted => Volatile.Read(ref _abortSignal) != 0;

    /// <summary>Gets the reader of frames; null before it starts.</summary>
    public FrameReader? Reader => Volatile.Read(ref _reader);

    /// <summary>Gets the start of the current write; 0 if there is none.</summary>
    public long WriteStarted => Volatile.Read(ref _writeStarted);

    /// <summary>Returns whether this connection wins over an existing connection to the same address.</summary>
    public bool Replaces(TcpConnection old, NodeId ownId) => old.Remote.Id == Remote.Id
        ? Numbers.Replaces(old.Numbers, old.Dialled == Dialled, Dialled == ownId < Remote.Id)
        : IsProven;

    /// <summary>Marks the writer as running. The peer's lock guards it.</summary>
    /// <returns>Whether it has to start.</returns>
    public bool ActivateWriter()
    {
        bool starts = !WriterActive;
        WriterActive = true;
        return starts;
    }

    /// <summary>Allows no new frames, only the close marker. The peer's lock guards it.</summary>
    /// <returns>Whether the writer has to start.</returns>
    public bool Close()
    {
        bool starts = !Draining && ActivateWriter();
        Draining = true;
        return starts;
    }

    /// <summary>Sets the peer, before anything is written.</summary>
    public void Bind(TcpPeer peer) => _peer = peer;

    /// <summary>Reads until the end, and then closes the connection.</summary>
    /// <param name="replaced">The previous node at the address, if it was replaced.</param>
    public async Task RunAsync(NodeId replaced)
    {
        PeerSignal end = PeerSignal.Reset;
        try
        {
            if (!replaced.IsNone)
            {
                transport.Signal(new Peer(replaced, Remote.Address), PeerSignal.Replaced);
            }

            transport.Signal(Remote, PeerSignal.Connected);
            end = await ReadToEndAsync().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            // Continue below, so that the peer drops this connection, which nobody reads any more.
            TransportLog.ReaderFailed(transport.Logger, Remote, e);
        }

        bool quiet = _peer!.Detach(this) || _isClosedByPeer;
        if (quiet && _abortSignal == 0)
        {
            await _writeDone.Task.ConfigureAwait(false);
        }

        await CloseAsync().ConfigureAwait(false);
        if (!quiet)
        {
            int abort = Volatile.Read(ref _abortSignal);
            end = abort == 0 ? end : (PeerSignal)abort;
            TransportLog.Ended(transport.Logger, Remote, end);
            transport.Signal(Remote, end);
        }
        else if (_peer.State.Current is null)
        {
            transport.Signal(Remote, PeerSignal.Finished);
        }
    }

    /// <summary>Closes the connection immediately, without flushing.</summary>
    /// <param name="signal">The signal for the reader of the transport.</param>
    /// <param name="reset">Whether the other side sees a reset.</param>
    public void Abort(PeerSignal signal, bool reset = false)
    {
        Interlocked.CompareExchange(ref _abortSignal, (int)signal, 0);
        if (reset)
        {
            TcpOptions.ResetOnClose(socket);
        }

        socket.Dispose();
        _writeDone.TrySetResult();
    }

    /// <summary>Closes the connection gracefully: finishes the current write, then sends the close marker.</summary>
    public void Drain() => _peer?.Drain(this);

    /// <summary>Starts the writer; the caller has set <see cref="WriterActive"/>.</summary>
    public void StartWriter() => ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);

    /// <summary>Runs the writer until it would have to wait; the caller has set <see cref="WriterActive"/>.</summary>
    public void RunWriter() => _ = WriteAsync();

    void IThreadPoolWorkItem.Execute() => RunWriter();

    private async Task<PeerSignal> ReadToEndAsync()
    {
        using FrameReader reader = new(stream, transport.Limits.FrameBytes, () => transport.Now);
        Volatile.Write(ref _reader, reader);
        try
        {
            IThreadPoolWorkItem? work = null;
            while (true)
            {
                FrameReadResult result = work is null
                    ? await ReadNextAsync(reader).ConfigureAwait(false)
                    : await new RunInline<FrameReadResult>(work, ReadNextAsync(reader));
                work = null;
                switch (result)
                {
                    case FrameReadResult.Frames:
                        Volatile.Write(ref _lastActivity, transport.Now);
                        transport.Counters.Received(reader.FrameCount, reader.Frames.Length);
                        work = Post(reader);
                        break;
                    case FrameReadResult.CloseMarker:
                        _isClosedByPeer = true;
                        _peer!.Drain(this);
                        break;
                    case FrameReadResult.BadLength:
                        transport.Watch.BadFrameLength(Remote, reader.BadLength);
                        return PeerSignal.Reset;
                    default:
                        return result == FrameReadResult.End ? PeerSignal.Closed : PeerSignal.Reset;
                }
            }
        }
        catch (Exception e) when (e is IOException or SocketException or ObjectDisposedException)
        {
            return PeerSignal.Reset;
        }
    }

    private ValueTask<FrameReadResult> ReadNextAsync(FrameReader reader)
    {
        ValueTask space = transport.Inbox.WaitForSpaceAsync();
        return space.IsCompletedSuccessfully ? reader.ReadAsync(CancellationToken.None) : ReadLaterAsync(space, reader);

        static async ValueTask<FrameReadResult> ReadLaterAsync(ValueTask space, FrameReader reader)
        {
            await space.ConfigureAwait(false);
            return await reader.ReadAsync(CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <summary>Posts frames to the inbox, whose reader may process them inline on this thread.</summary>
    /// <returns>Resulting work for this thread to run. It may be application code, so another thread must continue to
    /// read the connection.</returns>
    private IThreadPoolWorkItem? Post(FrameReader reader)
    {
        InboundBatch batch = new(Remote, reader.Frames, reader.FrameCount, PeerSignal.None, IsPooled: true);
        ThreadLease.Open();
        try
        {
            transport.Inbox.Post(batch);
        }
        catch (Exception)
        {
            // A lease that stayed open would capture the next work on this thread, and never run it.
            ThreadLease.Close();
            throw;
        }

        return ThreadLease.Close();
    }

    private async Task WriteAsync()
    {
        try
        {
            while (true)
            {
                switch (_peer!.State.NextWrite(this, out SendChunk chunk))
                {
                    case WriteStep.Chunk:
                        await WriteChunkAsync(chunk).ConfigureAwait(false);
                        break;
                    case WriteStep.CloseMarker:
                        // The marker is encrypted like a frame, so a third party cannot fake a graceful close. TLS is
                        // not shut down, because SslStream.ShutdownAsync also reads, and would take frames from the
                        // reader.
                        await stream.WriteAsync(new byte[sizeof(uint)]).ConfigureAwait(false);
                        socket.Shutdown(SocketShutdown.Send);
                        _writeDone.TrySetResult();
                        return;
                    default:
                        return;
                }
            }
        }
        catch (Exception e) when (e is IOException or SocketException or ObjectDisposedException)
        {
            Abort(PeerSignal.Reset);
        }
        catch (Exception e)
        {
            // A frame may be half written, so only a new connection can continue.
            transport.Loops.Report("writing to a connection", e);
            Abort(PeerSignal.Reset);
        }
    }

    private async ValueTask WriteChunkAsync(SendChunk chunk)
    {
        bool written = false;
        try
        {
            for (int start = 0; start < chunk.Length; start += SliceBytes)
            {
                Volatile.Write(ref _writeStarted, transport.Now);
                int length = Math.Min(SliceBytes, chunk.Length - start);
                await stream.WriteAsync(chunk.Buffer.AsMemory(start, length)).ConfigureAwait(false);
            }

            written = true;
            transport.Counters.Sent(chunk.Frames, chunk.Length);
        }
        finally
        {
            Volatile.Write(ref _writeStarted, 0);
            Volatile.Write(ref _lastActivity, transport.Now);
            chunk.Return();
            if (!written)
            {
                transport.Counters.Dropped(TransportDropReason.Broken, chunk.Frames);
            }
        }
    }

    private async ValueTask CloseAsync()
    {
        using (socket)
        {
            await stream.DisposeAsync().ConfigureAwait(false);
        }
    }
}
