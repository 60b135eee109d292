using System.Buffers.Binary;
using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Stores one rumor and the small rumors of the same origin that directly followed it, while their topic has
/// no subscription yet. It is an entry of <see cref="EarlyRumors"/>. Not thread-safe.</summary>
/// <remarks>The following rumors share a pooled array. Separate objects would survive garbage collections, and make an
/// unread stream cost more than a stream that is read.</remarks>
/// <param name="first">The first rumor.</param>
/// <param name="arrivedAt">The timestamp of its arrival.</param>
/// <param name="arrival">The entry's position in the order of arrival.</param>
internal sealed class EarlyRun(RumorMessage first, long arrivedAt, long arrival)
{
    private const int SmallestArray = 256;
    private const int LargestArray = 64 * 1024;

    private RumorMessage _first = first;
    private byte[] _payloads = [];
    private int _start;
    private int _end;
    private int _removed;

    public TopicKey Topic => TopicKey.Of(_first);

    public long ArrivedAt => arrivedAt;

    public long Arrival => arrival;

    public int Count { get; private set; } = 1;

    private ReadOnlySpan<byte> Payloads => _payloads.AsSpan(_start.._end);

    /// <summary>Adds a rumor of the same topic if it is the next in sequence and fits.</summary>
    /// <param name="template">Supplies all fields except the sequence number and payload.</param>
    /// <param name="sequence">Its number.</param>
    /// <param name="payload">Its payload, which is copied.</param>
    public bool TryAdd(RumorMessage template, ulong sequence, ReadOnlySpan<byte> payload)
    {
        int bytes = RumorRun.LengthBytes + payload.Length;
        if (payload.Length > ProtocolLimits.RunPayloadBytes || _end + bytes > LargestArray
            || sequence != _first.Sequence + (ulong)(_removed + Count) || !IsLikeFirst(template))
        {
            return false;
        }

        if (_end + bytes > _payloads.Length)
        {
            MovePayloads(extraBytes: Math.Max(bytes, Payloads.Length / 2));
        }

        BinaryPrimitives.WriteUInt16LittleEndian(_payloads.AsSpan(_end), (ushort)payload.Length);
        payload.CopyTo(_payloads.AsSpan(_end + RumorRun.LengthBytes));
        _end += bytes;
        Count++;
        return true;
    }

    /// <returns>The size of its payload.</returns>
    public int RemoveOldest()
    {
        int bytes;
        if (_removed == 0)
        {
            bytes = _first.Payload.Length;
            _first = Count > 1 ? _first with { Payload = default } : _first;
        }
        else
        {
            ReadOnlySpan<byte> rest = Payloads;
            bytes = RumorRun.Cut(ref rest).Length;
            _start = _end - rest.Length;
        }

        _removed++;
        if (--Count == 0)
        {
            ReturnArray();
        }
        else if (_payloads.Length > 8 * Math.Max(SmallestArray, Payloads.Length))
        {
            // Shrink a mostly empty array: the limits count only payloads, and many topics can each have such an array.
            MovePayloads(extraBytes: 0);
        }

        return bytes;
    }

    public void CopyTo(List<RumorMessage> rumors)
    {
        if (_removed == 0)
        {
            rumors.Add(_first);
        }

        ulong sequence = _first.Sequence + (ulong)Math.Max(1, _removed);
        for (ReadOnlySpan<byte> rest = Payloads; !rest.IsEmpty; sequence++)
        {
            rumors.Add(_first with { Sequence = sequence, Payload = RumorRun.Cut(ref rest).ToArray() });
        }
    }

    private bool IsLikeFirst(RumorMessage other) => other.Origin == _first.Origin && other.Hops == _first.Hops
        && other.IsHistory == _first.IsHistory && other.Trace == _first.Trace;

    private void MovePayloads(int extraBytes)
    {
        byte[] moved = BufferPool.Shared.Rent(Math.Clamp(Payloads.Length + extraBytes, SmallestArray, LargestArray));
        Payloads.CopyTo(moved);
        ReturnArray();
        (_payloads, _start, _end) = (moved, 0, _end - _start);
    }

    private void ReturnArray()
    {
        if (_payloads.Length > 0)
        {
            BufferPool.Shared.Return(_payloads);
        }
    }
}
