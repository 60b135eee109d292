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

    /// <summary>The bytes that may wait for a limited upload. The system keeps a socket's buffer small on a slow
    /// link.</summary>
    private const int UnsentLimit = 256 * 1024;

    private readonly Queue<Segment> _unsent = new();
    private readonly Queue<Segment> _segments = new();
    private ITimer? _timer;
    private int _bytes;

    /// <summary>The bytes of the first unsent segment that have been uploaded.</summary>
    private int _uploaded;

    /// <summary>Whether the timer is set for the first segment, or the network keeps this wire as blocked.</summary>
    private bool _isWaiting;

    public bool IsEmpty => _segments.Count == 0 && _unsent.Count == 0;

    public bool HasRoom => _bytes < WindowBytes && UnsentBytes < UnsentLimit;

    /// <summary>Gets the bytes that wait for the sender's <see cref="Uplink"/>.</summary>
    public int UnsentBytes { get; private set; }

    private bool IsOpen => sender.Owner.Endpoint.Reaches(sender.Other.Owner.Endpoint);

    private TimeSpan Now => network.Now;

    public void Send(SendChunk frames)
    {
        network.Transcript.Record(frames.Memory.Span);
        _bytes += frames.Length;
        Upload(new Segment(frames, PeerSignal.None));
    }

    /// <summary>Sends the end of the connection, behind the frames.</summary>
    public void Send(PeerSignal end) => Upload(new Segment(default, end));

    /// <summary>Puts the segments on their way whose last byte has left the sender.</summary>
    public void OnUploaded(int bytes)
    {
        bytes = Math.Min(bytes, UnsentBytes);
        UnsentBytes -= bytes;
        _uploaded += bytes;
        while (_unsent.TryPeek(out Segment segment) && segment.Frames.Length <= _uploaded)
        {
            _uploaded -= segment.Frames.Length;
            Add(_unsent.Dequeue());
        }

        sender.OnArrived();
    }

    /// <summary>Drops all that has not arrived.</summary>
    public void Clear()
    {
        while (_segments.TryDequeue(out Segment segment) || _unsent.TryDequeue(out segment))
        {
            if (segment.End == PeerSignal.None)
            {
                segment.Frames.Return();
            }
        }

        (_bytes, _uploaded, UnsentBytes) = (0, 0, 0);
    }

    /// <summary>Continues after a block, if the route is open again.</summary>
    /// <returns>Whether the wire is no longer blocked.</returns>
    public bool TryResume()
    {
        if (_segments.Count == 0)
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

    /// <summary>Lets no segment wait longer than this for the receiver's process.</summary>
    public void LimitDelay(TimeSpan limit)
    {
        for (int left = _segments.Count; left > 0; left--)
        {
            Segment segment = _segments.Dequeue();
            _segments.Enqueue(
                segment.Delay > limit ? segment with { Due = segment.Due - segment.Delay + limit, Delay = limit } : segment);
        }

        // A wire that is not open continues when the network resumes it.
        if (IsOpen && _segments.TryPeek(out Segment first))
        {
            Wait(first.Due - Now);
        }
    }

    private void Upload(Segment segment)
    {
        Uplink uplink = sender.Owner.Endpoint.Uplink;
        uplink.BytesSent += segment.Frames.Length;
        if (_unsent.Count == 0 && (uplink.Limit is null || segment.End != PeerSignal.None))
        {
            Add(segment);
            return;
        }

        _unsent.Enqueue(segment);
        UnsentBytes += segment.Frames.Length;
        uplink.Add(this);
    }

    private void Add(Segment segment)
    {
        TimeSpan delay = sender.Other.Owner.Endpoint.Delay(this);
        TimeSpan time = network.DrawLatency() + delay;
        _segments.Enqueue(segment with { Due = Now + time, Delay = delay });
        if (!_isWaiting)
        {
            Wait(time);
        }
    }

    private void Wait(TimeSpan time)
    {
        _isWaiting = true;
        _timer ??= network.CreateTimer(Arrive);
        _timer.Change(time > TimeSpan.Zero ? time : TimeSpan.Zero, Timeout.InfiniteTimeSpan);
    }

    private void Arrive()
    {
        if (!IsOpen && _segments.Count > 0)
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

    /// <summary>Frames, or the end of the connection. It is due after a delay in the receiver's process.</summary>
    private readonly record struct Segment(SendChunk Frames, PeerSignal End, TimeSpan Due = default, TimeSpan Delay = default);
}
