using NodeGroups.Protocol;

namespace NodeGroups.Testing;

/// <summary>
/// Queues the segments of one <see cref="Wire"/> that wait for a bandwidth-limited <see cref="Uplink"/>. The network's
/// lock guards it.
/// </summary>
/// <param name="link">The link whose bandwidth the segments share.</param>
/// <param name="forward">Takes a segment whose last byte has passed the link.</param>
/// <param name="onCapacity">Runs when fewer bytes wait.</param>
internal sealed class UplinkQueue(Uplink link, Action<Segment> forward, Action onCapacity)
{
    private readonly Queue<Segment> _unsent = new();

    /// <summary>The bytes of the first segment that have passed.</summary>
    private int _uploaded;

    public bool IsEmpty => _unsent.Count == 0;

    public int UnsentBytes { get; private set; }

    public void Send(Segment segment)
    {
        link.BytesSent += segment.Frames.Length;
        if (_unsent.Count == 0 && (link.Limit is null || segment.End != PeerSignal.None))
        {
            forward(segment);
            return;
        }

        _unsent.Enqueue(segment);
        UnsentBytes += segment.Frames.Length;
        link.Add(this);
    }

    public void OnUploaded(int bytes)
    {
        bytes = Math.Min(bytes, UnsentBytes);
        UnsentBytes -= bytes;
        _uploaded += bytes;
        while (_unsent.TryPeek(out Segment segment) && segment.Frames.Length <= _uploaded)
        {
            _uploaded -= segment.Frames.Length;
            forward(_unsent.Dequeue());
        }

        onCapacity();
    }

    public void Clear()
    {
        while (_unsent.TryDequeue(out Segment segment))
        {
            segment.Drop();
        }

        (_uploaded, UnsentBytes) = (0, 0);
    }
}
