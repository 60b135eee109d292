using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Testing;

/// <summary>One direction of a connection. As in TCP, what is sent arrives later and in order, and a cut holds it back
/// until it heals. The network's lock guards it.</summary>
/// <param name="network">The network.</param>
/// <param name="sender">The end that sends.</param>
internal sealed class Wire(TestNetwork network, ConnectionEnd sender)
{
    /// <summary>The bytes that may be on their way, as in the buffers of two sockets.</summary>
    private const int WindowBytes = 2 * 1024 * 1024;

    private readonly Queue<Segment> _segments = new();
    private ITimer? _timer;
    private int _bytes;

    /// <summary>Whether the timer is set for the first segment, or the network keeps this wire as blocked.</summary>
    private bool _isWaiting;

    public bool IsEmpty => _segments.Count == 0;

    public bool HasRoom => _bytes < WindowBytes;

    private bool IsOpen => sender.Owner.Endpoint.Reaches(sender.Other.Owner.Endpoint);

    private TimeSpan Now => network.Clock.GetElapsedTime(0);

    public void Send(SendChunk frames)
    {
        network.Transcript.Record(frames.Memory.Span);
        _bytes += frames.Length;
        Add(new Segment(Now + network.DrawLatency(), frames, PeerSignal.None));
    }

    /// <summary>Sends the end of the connection, behind the frames.</summary>
    public void Send(PeerSignal end) => Add(new Segment(Now + network.DrawLatency(), default, end));

    /// <summary>Drops all that has not arrived.</summary>
    public void Clear()
    {
        while (_segments.TryDequeue(out Segment segment))
        {
            if (segment.End == PeerSignal.None)
            {
                segment.Frames.Return();
            }
        }

        _bytes = 0;
    }

    /// <summary>Continues after a block, if the route is open again.</summary>
    /// <returns>Whether the wire is no longer blocked.</returns>
    public bool TryResume()
    {
        if (IsEmpty)
        {
            _isWaiting = false;
            return true;
        }

        if (IsOpen)
        {
            Wait(network.DrawLatency());
        }

        return IsOpen;
    }

    private void Add(Segment segment)
    {
        _segments.Enqueue(segment);
        if (!_isWaiting)
        {
            Wait(segment.Due - Now);
        }
    }

    private void Wait(TimeSpan time)
    {
        _isWaiting = true;
        if (_timer is null)
        {
            // The timer serves all later frames, so it must not keep the context of the first one's sender.
            using AsyncFlowControl flow = ExecutionContext.SuppressFlow();
            _timer = network.Clock.CreateTimer(
                static wire => ((Wire)wire!).Arrive(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        _timer.Change(time > TimeSpan.Zero ? time : TimeSpan.Zero, Timeout.InfiniteTimeSpan);
    }

    private void Arrive()
    {
        lock (network.Lock)
        {
            if (!IsOpen && !IsEmpty)
            {
                network.Block(this);
                return;
            }

            TimeSpan now = Now;
            while (_segments.TryPeek(out Segment segment) && segment.Due <= now)
            {
                _segments.Dequeue();
                _bytes -= segment.Frames.Length;
                sender.Other.Receive(segment.Frames, segment.End);
            }

            _isWaiting = false;
            if (_segments.TryPeek(out Segment next))
            {
                Wait(next.Due - now);
            }

            sender.OnArrived();
        }
    }

    /// <summary>Frames, or the end of the connection.</summary>
    private readonly record struct Segment(TimeSpan Due, SendChunk Frames, PeerSignal End);
}
