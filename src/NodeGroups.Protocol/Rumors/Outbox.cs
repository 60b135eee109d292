using System.Runtime.InteropServices;
using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Buffers outgoing gossip across several inputs of the state machine, so that consecutive rumors for a member
/// are sent as one batch (a run).</summary>
/// <remarks>Each payload is copied here once, and a member's run is a range of these bytes. Other messages wait behind
/// the rumors, because an announcement or digest that overtook them would cause requests.</remarks>
/// <param name="limit">The most bytes to buffer; 0 disables buffering.</param>
/// <param name="effects">Sends the messages.</param>
internal sealed class Outbox(int limit, IEffects effects)
{
    private const int EntryLimit = 1024;

    private readonly List<Entry> _entries = [];
    private byte[] _bytes = [];

    /// <summary>The first rumor of the series that was copied last.</summary>
    private RumorMessage? _first;
    private PublishedTrace? _trace;

    /// <summary>The rumors that were copied last.</summary>
    private (OriginLog? Origin, ulong Sequence, int Count) _latest;
    private int _latestStart;
    private int _end;
    private int _indexOfAll;

    /// <summary>Gets a value indicating whether nothing waits.</summary>
    public bool IsEmpty => _entries.Count == 0;

    /// <summary>Returns whether rumors can be part of a run.</summary>
    public bool Takes(in RunPart rumors) =>
        IsLatest(rumors)
        || (SizeOf(rumors) <= limit && !LargeKind.IsLarge(rumors.Run.Kind)
            && (rumors.Count > 1 || rumors.Bytes <= ProtocolLimits.RunPayloadBytes));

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

    /// <summary>Adds rumors that <see cref="Takes"/> accepts. They extend the member's run if they continue
    /// it.</summary>
    /// <param name="to">The member.</param>
    /// <param name="index">The index of the member's latest entry; negative to start a new run.</param>
    /// <param name="group">The group.</param>
    /// <param name="rumors">The rumors.</param>
    public void Add(in Peer to, ref int index, GroupName group, in RunPart rumors) =>
        Add(to, all: null, ref index, group, rumors);

    /// <summary>Adds the ages of rumors that were just added. The ages of a whole run are sent together before
    /// it.</summary>
    /// <param name="index">The index of the run's entry.</param>
    /// <param name="ages">The ages.</param>
    public void AddAges(int index, IEnumerable<RumorAge> ages) => (CollectionsMarshal.AsSpan(_entries)[index].Ages ??= []).AddRange(ages);

    /// <summary>Adds rumors that <see cref="Takes"/> accepts, for all other members.</summary>
    public void AddForAll(GossipMembers members, GroupName group, in RunPart rumors) =>
        Add(to: default, members, ref _indexOfAll, group, rumors);

    /// <summary>Sends everything. Equal runs for several members are one instance.</summary>
    public void Flush()
    {
        if (!IsEmpty)
        {
            SendAll();
        }
    }

    private void Add(in Peer to, GossipMembers? all, ref int index, GroupName group, in RunPart rumors)
    {
        FlushIfFull();
        if (!IsLatest(rumors))
        {
            Copy(group, rumors);
        }

        if ((uint)index < (uint)_entries.Count)
        {
            ref Entry run = ref CollectionsMarshal.AsSpan(_entries)[index];
            if (run.End == _latestStart && ReferenceEquals(run.Message, _first) && run.To.Id == to.Id && run.All == all
                && run.Count + rumors.Count <= ProtocolLimits.RumorsPerRun)
            {
                run.End = _end;
                run.Count += rumors.Count;
                return;
            }
        }

        index = _entries.Count;
        _entries.Add(new Entry
        {
            To = to,
            All = all,
            Message = _first!,
            Trace = _trace,
            Sequence = rumors.Sequence,
            Count = rumors.Count,
            Start = _latestStart,
            End = _end,
        });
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

                SendAhead(entry);
                Send(entry, entry.Count > 0 ? run.Message! : entry.Message);
            }
        }
        finally
        {
            _entries.Clear();
            (_first, _latest, _end) = (null, default, 0);
        }
    }

    /// <summary>Sends what a receiver must know before the rumors of an entry.</summary>
    private void SendAhead(in Entry entry)
    {
        if (entry is { Ages: { } all, Message: RumorMessage old })
        {
            foreach (RumorAge[] ages in all.Chunk(ProtocolLimits.AgesPerMessage))
            {
                Send(entry, new GossipAges(old.Group, old.Origin, ages));
            }
        }

        if (entry is { Trace: { } trace, Message: RumorMessage first })
        {
            Send(entry, new RumorTrace(first.Group, first.Origin, entry.Sequence, trace) { Count = entry.Count });
        }
    }

    private void Send(in Entry entry, GossipEnvelope message)
    {
        if (entry.All is not { } members)
        {
            effects.Send(entry.To, message);
            return;
        }

        for (int member = 0; member < members.Count; member++)
        {
            if (member != members.SelfIndex)
            {
                effects.Send(members[member], message);
            }
        }
    }

    private void FlushIfFull()
    {
        if (_entries.Count >= EntryLimit)
        {
            Flush();
        }
    }

    private void Copy(GroupName group, in RunPart rumors)
    {
        int size = SizeOf(rumors);
        if (_end + size > limit)
        {
            Flush();
        }

        if (_end + size > _bytes.Length)
        {
            Array.Resize(ref _bytes, Math.Min(limit, 2 * (_end + size)));
        }

        if (!Continues(rumors.Run, rumors.Sequence))
        {
            _first = rumors.CreateOutgoing(group, payload: default);
            _trace = rumors.Run.Trace;
        }

        rumors.CopyTo(_bytes.AsSpan(_end));
        (_latest, _latestStart, _end) = ((rumors.Run.Origin, rumors.Sequence, rumors.Count), _end, _end + size);
    }

    private static int SizeOf(in RunPart rumors) => rumors.Bytes + (rumors.Count * RumorRun.LengthBytes);

    private bool IsLatest(in RunPart rumors) =>
        rumors.Run.Origin == _latest.Origin && rumors.Sequence == _latest.Sequence && rumors.Count == _latest.Count;

    private bool Continues(StoredRun run, ulong sequence) =>
        run.Origin == _latest.Origin && sequence == _latest.Sequence + (ulong)_latest.Count
        && run.Hops + 1 == _first!.Hops && run.Route == _first.Route && run.Kind == _first.Kind
        && run.Topic == _first.Topic && run.Trace == _trace;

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

    /// <summary>A buffered message or, if the count is positive, a run of rumors that share the header of that
    /// message.</summary>
    private struct Entry
    {
        public Peer To;

        /// <summary>The members, if the entry goes to all of them except this node.</summary>
        public GossipMembers? All;
        public GossipEnvelope Message;
        public PublishedTrace? Trace;
        public List<RumorAge>? Ages;
        public ulong Sequence;
        public int Count;
        public int Start;
        public int End;
    }
}
