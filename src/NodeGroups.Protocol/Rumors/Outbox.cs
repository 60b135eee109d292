using System.Buffers.Binary;
using System.Runtime.InteropServices;
using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Gathers the gossip of several inputs, so that consecutive rumors for a member become one run.</summary>
/// <remarks>Each payload is copied here once, and a member's run is a range of these bytes. Other messages wait behind
/// the rumors: an announcement or digest that overtook them would cause requests.</remarks>
/// <param name="limit">The most bytes that gather; 0 for none.</param>
/// <param name="effects">Sends the messages.</param>
internal sealed class Outbox(int limit, IEffects effects)
{
    private const int EntryLimit = 1024;

    private readonly List<Entry> _entries = [];
    private byte[] _bytes = [];

    /// <summary>The first rumor of the series that was copied last.</summary>
    private RumorMessage? _first;
    private OriginLog? _origin;
    private ulong _latest;
    private int _latestStart;
    private int _end;

    /// <summary>Gets a value indicating whether nothing waits.</summary>
    public bool IsEmpty => _entries.Count == 0;

    /// <summary>Returns whether a rumor can be part of a run.</summary>
    public bool Takes(StoredRumor rumor) =>
        rumor.Payload.Length <= Math.Min(limit - RumorRun.LengthBytes, ProtocolLimits.RunPayloadBytes)
        && !LargeKind.IsLarge(rumor.Kind);

    /// <summary>Sends a message after those that wait.</summary>
    public void Send(in Peer to, GossipEnvelope message)
    {
        FlushIfFull();
        if (IsEmpty)
        {
            effects.Send(to, message);
        }
        else
        {
            _entries.Add(new Entry { To = to, Message = message });
        }
    }

    /// <summary>Adds a rumor that it <see cref="Takes"/>, to the member's run if it continues that.</summary>
    /// <param name="to">The member.</param>
    /// <param name="place">The member's latest place here; negative to start a new run.</param>
    /// <param name="group">The group.</param>
    /// <param name="rumor">The rumor.</param>
    public void Add(in Peer to, ref int place, GroupName group, StoredRumor rumor)
    {
        FlushIfFull();
        if (rumor.Origin != _origin || rumor.Sequence != _latest)
        {
            Copy(group, rumor);
        }

        if ((uint)place < (uint)_entries.Count)
        {
            ref Entry run = ref CollectionsMarshal.AsSpan(_entries)[place];
            if (run.End == _latestStart && ReferenceEquals(run.Message, _first) && run.To.Id == to.Id
                && run.Count < ProtocolLimits.RumorsPerRun)
            {
                run.End = _end;
                run.Count++;
                return;
            }
        }

        place = _entries.Count;
        _entries.Add(
            new Entry { To = to, Message = _first!, Sequence = _latest, Count = 1, Start = _latestStart, End = _end });
    }

    /// <summary>Sends everything. Equal runs for several members are one instance.</summary>
    public void Flush()
    {
        if (!IsEmpty)
        {
            SendAll();
        }
    }

    private void SendAll()
    {
        try
        {
            (int Start, int End, GossipEnvelope Message) run = default;
            foreach (ref Entry entry in CollectionsMarshal.AsSpan(_entries))
            {
                if (entry.Count > 0 && (entry.Start, entry.End) != (run.Start, run.End))
                {
                    run = (entry.Start, entry.End, ToMessage(entry));
                }

                effects.Send(entry.To, entry.Count > 0 ? run.Message! : entry.Message);
            }
        }
        finally
        {
            _entries.Clear();
            (_first, _origin, _end) = (null, null, 0);
        }
    }

    private void FlushIfFull()
    {
        if (_entries.Count >= EntryLimit)
        {
            Flush();
        }
    }

    private void Copy(GroupName group, StoredRumor rumor)
    {
        ReadOnlySpan<byte> payload = rumor.Payload.Span;
        int size = RumorRun.LengthBytes + payload.Length;
        if (_end + size > limit)
        {
            Flush();
        }

        if (_end + size > _bytes.Length)
        {
            Array.Resize(ref _bytes, Math.Min(limit, 2 * (_end + size)));
        }

        if (!Continues(rumor))
        {
            (_first, _origin) = (rumor.CreateOutgoing(group, payload: default), rumor.Origin);
        }

        BinaryPrimitives.WriteUInt16LittleEndian(_bytes.AsSpan(_end), (ushort)payload.Length);
        payload.CopyTo(_bytes.AsSpan(_end + RumorRun.LengthBytes));
        (_latest, _latestStart, _end) = (rumor.Sequence, _end, _end + size);
    }

    private bool Continues(StoredRumor rumor) =>
        rumor.Origin == _origin && rumor.Sequence == _latest + 1 && rumor.Hops + 1 == _first!.Hops
        && rumor.Route == _first.Route && rumor.Kind == _first.Kind && rumor.Topic == _first.Topic;

    private GossipEnvelope ToMessage(in Entry entry)
    {
        ReadOnlyMemory<byte> payloads = _bytes.AsMemory(entry.Start..entry.End);
        RumorMessage first = (RumorMessage)entry.Message with
        {
            Sequence = entry.Sequence,
            Payload = entry.Count == 1 ? payloads[RumorRun.LengthBytes..] : default,
        };
        return entry.Count == 1 ? first : new RumorRun(first, entry.Count, payloads);
    }

    /// <summary>A message; or, with a count, rumors that are like that message.</summary>
    private struct Entry
    {
        public Peer To;
        public GossipEnvelope Message;
        public ulong Sequence;
        public int Count;
        public int Start;
        public int End;
    }
}
