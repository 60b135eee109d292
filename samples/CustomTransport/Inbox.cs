using System.Threading.Channels;
using NodeGroups;
using NodeGroups.Protocol;

namespace CustomTransportSample;

/// <summary>The frames and signals of all connections, which wait for the node. Thread-safe.</summary>
internal sealed class Inbox(TransportLimits limits)
{
    private readonly Channel<ReceivedFrame> _queue = Channel.CreateBounded<ReceivedFrame>(
        Math.Clamp(limits.ReceiveQueueBytes / limits.FrameBytes, 1, limits.ReceiveQueueFrames));

    public IAsyncEnumerable<ReceivedFrame> ReadAllAsync(CancellationToken cancellationToken) =>
        _queue.Reader.ReadAllAsync(cancellationToken);

    /// <summary>Waits for room. Meanwhile the connection is not read, which holds its peer back.</summary>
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
