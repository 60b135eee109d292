using System.Runtime.InteropServices;
using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>An entry of the <see cref="RumorStore"/>: one retained rumor, or consecutive rumors that arrived
/// together and differ only in their payloads.</summary>
/// <remarks>The store reuses these objects. Do not keep a reference: look the rumor up by its id.</remarks>
internal sealed class StoredRun
{
    /// <summary>The bytes of each entry in the table of ends.</summary>
    public const int EndBytes = sizeof(ushort);

    /// <summary>A single payload; or several as in a <see cref="RumorRun"/>, and then a table with the end of
    /// each.</summary>
    private ReadOnlyMemory<byte> _bytes;
    private int _stored;
    private int _removed;
    private ulong _state;
    private ulong[]? _states;

    /// <summary>Gets the log of the origin.</summary>
    public OriginLog Origin { get; private set; } = null!;

    /// <summary>Gets the number of the first rumor that is still retained.</summary>
    public ulong Sequence { get; private set; }

    /// <summary>Gets how many rumors are still retained.</summary>
    public int Count => _stored - _removed;

    /// <summary>Gets how many times they were sent until they arrived here; 0 if published here.</summary>
    public int Hops { get; private set; }

    /// <summary>Gets the kind of the payloads.</summary>
    public RumorKind Kind { get; private set; }

    /// <summary>Gets the topic, or for an invocation the method.</summary>
    public string Topic { get; private set; } = string.Empty;

    /// <summary>Gets the trace context of their publication; null for none.</summary>
    public PublishedTrace? Trace { get; private set; }

    /// <summary>Gets the block that holds the payloads; null if a payload has an array of its own.</summary>
    public PayloadArena.Block? Block { get; private set; }

    /// <summary>Gets the route that the origin's strategy has chosen; 0 if none.</summary>
    public uint Route { get; private set; }

    /// <summary>Gets when they arrived.</summary>
    public MonotonicTime Arrived { get; private set; }

    /// <summary>Gets when they were published, in ticks of this node's clock; negative if that was before the clock's
    /// origin.</summary>
    public long PublishedTicks { get; private set; }

    /// <summary>Gets or sets the part of the age that is only an upper bound, because the rumors may have been queued
    /// while this process was paused.</summary>
    public TimeSpan GuessedAge { get; set; }

    /// <summary>Gets or sets a value indicating whether this node has sent one to a member.</summary>
    public bool IsSent { get; set; }

    /// <summary>Gets or sets the run that arrived next.</summary>
    public StoredRun? Next { get; set; }

    /// <summary>Gets a value indicating whether it was stored as one payload, without a length before it.</summary>
    public bool IsSingle => _stored == 1;

    /// <summary>Gets a value indicating whether the strategy has stored something with one of the rumors.</summary>
    public bool HasStates => _state != 0 || _states.AsSpan().ContainsAnyExcept(0UL);

    /// <summary>Initializes this object for rumors that start at a sequence number, and copies their other fields from
    /// a message.</summary>
    public void Set(RumorMessage message, ulong sequence, OriginLog origin, TimeSpan age, MonotonicTime arrived)
    {
        IsSent = false;
        GuessedAge = TimeSpan.Zero;
        Origin = origin;
        Sequence = sequence;
        Hops = message.Hops;
        Kind = message.Kind;
        Topic = message.Topic;
        Trace = message.Trace;
        Route = message.Route;
        Arrived = arrived;
        PublishedTicks = arrived.Ticks - age.Ticks;
    }

    public void SetPayloads(int count, ReadOnlyMemory<byte> bytes, PayloadArena.Block? block) =>
        (_stored, _removed, _bytes, Block) = (count, 0, bytes, block);

    /// <summary>Stops retaining the first rumors.</summary>
    public void RemoveFirst(int count)
    {
        _removed += count;
        Sequence += (ulong)count;
    }

    /// <summary>Resets this object for reuse, and drops its references to the payloads.</summary>
    public void Clear()
    {
        Next = null;
        Trace = null;
        _bytes = default;
        Block = null;
        ClearStates();
    }

    /// <summary>Gets the strategy's state of a rumor.</summary>
    public ref ulong StateOf(ulong sequence) =>
        ref IsSingle ? ref _state : ref (_states ??= new ulong[_stored])[IndexOf(sequence)];

    /// <summary>Resets the strategy's state of every rumor.</summary>
    public void ClearStates() => (_state, _states) = (0, null);

    /// <summary>Gets the application's bytes of a rumor, in memory that will be reused.</summary>
    public ReadOnlyMemory<byte> PayloadOf(ulong sequence) =>
        IsSingle ? _bytes : PayloadsOf(sequence, 1)[RumorRun.LengthBytes..];

    /// <summary>Gets payloads in the format of a <see cref="RumorRun"/>. It must not be called if
    /// <see cref="IsSingle"/> is true.</summary>
    public ReadOnlyMemory<byte> PayloadsOf(ulong sequence, int count)
    {
        ReadOnlySpan<ushort> ends = MemoryMarshal.Cast<byte, ushort>(_bytes.Span[^(_stored * EndBytes)..]);
        int index = IndexOf(sequence);
        return _bytes[(index == 0 ? 0 : ends[index - 1])..ends[index + count - 1]];
    }

    /// <summary>Gets the size of consecutive payloads.</summary>
    public int BytesOf(ulong sequence, int count) =>
        IsSingle ? _bytes.Length : PayloadsOf(sequence, count).Length - (count * RumorRun.LengthBytes);

    /// <summary>Sets the route that the origin's strategy has chosen, unless it is set already.</summary>
    public bool TrySetRoute(uint route)
    {
        if (route == 0 || Route > 0 || Hops > 0 || IsSent)
        {
            return false;
        }

        Route = route;
        return true;
    }

    /// <summary>Gets the time since their publication.</summary>
    public TimeSpan AgeAt(MonotonicTime now) => new(now.Ticks - PublishedTicks);

    /// <summary>Gets the age that is sent to members. It excludes <see cref="GuessedAge"/>, which could make them
    /// treat a new rumor as history.</summary>
    public TimeSpan KnownAgeAt(MonotonicTime now) => AgeAt(now) - GuessedAge;

    private int IndexOf(ulong sequence) => (int)(long)(sequence - Sequence) + _removed;
}
