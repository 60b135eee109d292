using System.Runtime.CompilerServices;
using System.Threading.Channels;
using NodeGroups.Protocol;

namespace NodeGroups.Transport;

/// <summary>A transport's queue of received frames and connection signals. Posting never blocks. For back-pressure, a
/// producer of frames awaits <see cref="WaitForSpaceAsync"/> afterwards.</summary>
/// <remarks>By default, the reader runs inline on the posting thread, for low latency. So never post while holding a
/// lock, or on a thread of the application.</remarks>
internal sealed class Inbox(int frameLimit, long byteLimit, bool inline = true)
{
    private readonly Channel<InboundBatch> _batches = Channel.CreateUnbounded<InboundBatch>(
        new UnboundedChannelOptions { SingleReader = true, AllowSynchronousContinuations = inline });

    private readonly Lock _gate = new();
    private TaskCompletionSource? _space;
    private int _frames;
    private long _bytes;
    private int _readers;
    private volatile bool _completed;

    /// <summary>Adds a batch. After <see cref="Complete"/> it is dropped.</summary>
    public void Post(in InboundBatch batch)
    {
        Interlocked.Add(ref _frames, batch.Count);
        Interlocked.Add(ref _bytes, batch.Frames.Length);
        _batches.Writer.TryWrite(batch);
    }

    public void Signal(Peer peer, PeerSignal signal, string problem = "") =>
        Post(new InboundBatch(peer, default, 0, signal, problem));

    /// <summary>Gets whether another batch waits already.</summary>
    public bool HasMore => _batches.Reader.TryPeek(out _);

    private bool HasSpace => Volatile.Read(ref _frames) < frameLimit && Volatile.Read(ref _bytes) < byteLimit;

    /// <summary>Waits until frames and bytes are below their limits.</summary>
    public ValueTask WaitForSpaceAsync()
    {
        if (HasSpace)
        {
            return default;
        }

        lock (_gate)
        {
            _space ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            TaskCompletionSource space = _space;
            Interlocked.MemoryBarrier();
            if (HasSpace || _completed)
            {
                _space = null;
                space.TrySetResult();
            }

            return new ValueTask(space.Task);
        }
    }

    /// <summary>Ends the stream after the queued batches.</summary>
    public void Complete()
    {
        _completed = true;
        _batches.Writer.TryComplete();
        SignalSpace();
    }

    /// <summary>Reads all batches. A batch counts against the limits until the next batch is requested.</summary>
    public async IAsyncEnumerable<InboundBatch> ReadBatchesAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _readers, 1) != 0)
        {
            throw new InvalidOperationException(
                "The transport is already being read. Only one caller at a time can enumerate ReceiveAllAsync.");
        }

        try
        {
            while (await _batches.Reader.WaitToReadAsync(cancellationToken).ConfigureAwait(false))
            {
                while (_batches.Reader.TryRead(out InboundBatch batch))
                {
                    try
                    {
                        yield return batch;
                    }
                    finally
                    {
                        // Release the batch even if the reader fails, or later readers would lose that capacity.
                        Release(batch);
                    }
                }
            }
        }
        finally
        {
            Volatile.Write(ref _readers, 0);
        }
    }

    /// <summary>Reads all frames and signals.</summary>
    public async IAsyncEnumerable<ReceivedFrame> ReadAllAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (InboundBatch batch in ReadBatchesAsync(cancellationToken).ConfigureAwait(false))
        {
            if (batch.Signal != PeerSignal.None)
            {
                yield return new ReceivedFrame(batch.From, default, batch.Signal);
            }

            ReadOnlyMemory<byte> rest = batch.Frames;
            while (!rest.IsEmpty)
            {
                yield return new ReceivedFrame(batch.From, InboundBatch.TakeFirst(ref rest));
            }
        }
    }

    private void Release(in InboundBatch batch)
    {
        Interlocked.Add(ref _frames, -batch.Count);
        Interlocked.Add(ref _bytes, -batch.Frames.Length);
        if (HasSpace && Volatile.Read(ref _space) is not null)
        {
            SignalSpace();
        }
    }

    private void SignalSpace()
    {
        lock (_gate)
        {
            _space?.TrySetResult();
            _space = null;
        }
    }
}
