using System.Threading.Channels;
using NodeGroups;
using NodeGroups.Protocol;

namespace CustomTransportSample;

/// <summary>Queues the received frames and signals of all connections until the node reads them. Thread-safe.</summary>
internal sealed class Inbox(TransportLimits limits)
{
    private readonly Channel<ReceivedFrame> _queue = Channel.CreateBounded<ReceivedFrame>(
        Math.Clamp(limits.ReceiveQueueBytes / limits.FrameBytes, 1, limits.ReceiveQueueFrames));

    public IAsyncEnumerable<ReceivedFrame> ReadAllAsync(CancellationToken cancellationToken) =>
        _queue.Reader.ReadAllAsync(cancellationToken);

    /// <summary>Queues a frame, and waits if the queue is full. The connection is not read meanwhile, which slows the
    /// sender down (back-pressure).</summary>
    public async ValueTask AddAsync(ReceivedFrame frame)
    {
        try
        {
            await _queue.Writer.WriteAsync(frame);
        }
        catch (ChannelClosedException)
        {
            // The node has stopped.
        }
    }

    public ValueTask SignalAsync(Peer peer, PeerSignal signal) => AddAsync(new ReceivedFrame(peer, default, signal));

    public void Close() => _queue.Writer.TryComplete();
}
