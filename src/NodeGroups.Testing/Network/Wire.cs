using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Testing;

/// <summary>
/// One direction of a simulated connection in a test cluster. As in TCP, frames arrive in order after a delay, and wait
/// during a partition. The network's lock guards it.
/// </summary>
internal sealed class Wire
{
    /// <summary>The bytes that may be in flight, as in the buffers of two sockets.</summary>
    private const int WindowBytes = 2 * 1024 * 1024;

    /// <summary>The bytes that may wait for a limited upload. The system keeps a socket's buffer small on a slow
    /// link.</summary>
    private const int UnsentLimit = 256 * 1024;

    /// <summary>
    /// The bytes that may wait for a link between zones, whose router has one buffer for all connections.
    /// </summary>
    private const int ZoneLinkUnsentLimit = 64 * 1024;

    /// <summary>
    /// The longest time that a resumed process takes to read the frames that arrived during its pause.
    /// </summary>
    private static readonly TimeSpan s_readingTime = TimeSpan.FromMilliseconds(1);

    private readonly TestNetwork _network;
    private readonly ConnectionEnd _sender;
    private readonly UplinkQueue _upload;
    private readonly UplinkQueue? _crossing;
    private readonly TestZoneLink? _zoneLink;
    private readonly Queue<Segment> _segments = new();
    private ITimer? _timer;
    private int _bytes;

    /// <summary>Whether the timer is set for the first segment, or the network keeps this wire as blocked.</summary>
    private bool _isWaiting;

    /// <summary>
    /// Whether a partition blocked the first segment, which must then be retransmitted. A pause loses no packet.
    /// </summary>
    private bool _wasPartitioned;

    /// <param name="sender">The end that sends.</param>
    /// <param name="target">The endpoint that receives.</param>
    public Wire(ConnectionEnd sender, Endpoint target)
    {
        Endpoint source = sender.Owner.Endpoint;
        (_network, _sender) = (sender.Owner.Network, sender);
        _zoneLink = _network.FindLink(source.Zone, target.Zone);
        _crossing = _zoneLink is null ? null : new UplinkQueue(_zoneLink.From(source.Zone!), Add, sender.OnArrived);
        _upload = new UplinkQueue(source.Uplink, _crossing is null ? Add : _crossing.Send, sender.OnArrived);
    }

    public bool IsEmpty => _segments.Count == 0 && _upload.IsEmpty && _crossing?.IsEmpty != false;

    public bool HasCapacity => _bytes < WindowBytes && _upload.UnsentBytes < UnsentLimit && (_crossing?.UnsentBytes ?? 0) < ZoneLinkUnsentLimit;

    private bool IsOpen => _sender.Owner.Endpoint.Reaches(_sender.Other.Owner.Endpoint);

    private TimeSpan Now => _network.Now;

    public void Send(SendChunk frames)
    {
        _network.Transcript.Record(frames.Memory.Span);
        _bytes += frames.Length;
        _upload.Send(new Segment(frames, PeerSignal.None));
    }

    /// <summary>Sends the end of the connection, behind the frames.</summary>
    public void Send(PeerSignal end) => _upload.Send(new Segment(default, end));

    /// <summary>Drops all that has not arrived.</summary>
    public void Clear()
    {
        while (_segments.TryDequeue(out Segment segment))
        {
            segment.Drop();
        }

        _upload.Clear();
        _crossing?.Clear();
        _bytes = 0;
    }

    /// <summary>Continues after a block, if the route is open again.</summary>
    /// <returns>Whether the wire is unblocked.</returns>
    public bool TryResume()
    {
        if (_segments.Count == 0)
        {
            _isWaiting = false;
            return true;
        }

        if (IsOpen)
        {
            Wait(_wasPartitioned ? DrawLatency() : TimeSpan.Min(DrawLatency(), s_readingTime));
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

    private TimeSpan DrawLatency() => _network.DrawLatency() + (_zoneLink?.Delay ?? TimeSpan.Zero);

    private void Add(Segment segment)
    {
        TimeSpan delay = _sender.Other.Owner.Endpoint.Delay(this);
        TimeSpan time = DrawLatency() + delay;
        _segments.Enqueue(segment with { Due = Now + time, Delay = delay });
        if (!_isWaiting)
        {
            Wait(time);
        }
    }

    private void Wait(TimeSpan time)
    {
        _isWaiting = true;
        _timer ??= _network.CreateTimer(Arrive);
        _timer.Change(time > TimeSpan.Zero ? time : TimeSpan.Zero, Timeout.InfiniteTimeSpan);
    }

    private void Arrive()
    {
        if (!IsOpen && _segments.Count > 0)
        {
            _wasPartitioned = _sender.Owner.Endpoint.Cuts.ContainsKey(_sender.Other.Owner.Endpoint);
            _network.Block(this);
            return;
        }

        TimeSpan now = Now;
        while (_segments.TryPeek(out Segment segment) && segment.Due <= now)
        {
            _segments.Dequeue();
            _bytes -= segment.Frames.Length;
            _sender.Other.Receive(segment.Frames, segment.End);
        }

        _isWaiting = false;
        if (_segments.TryPeek(out Segment next))
        {
            Wait(next.Due - now);
        }

        _sender.OnArrived();
    }
}
