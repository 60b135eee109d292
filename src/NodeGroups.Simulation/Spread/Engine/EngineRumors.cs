using System.Numerics;
using NodeGroups.Protocol;

namespace NodeGroups.Simulation.Spread;

/// <summary>
/// Tracks the rumors of a gossip simulation (<see cref="EngineTrial"/>): their IDs, the nodes that have them, and their
/// results.
/// </summary>
/// <remarks>
/// The latest 64 are retained, each in the <see cref="RumorSlot"/> of its number modulo 64. One bit per node and slot
/// says whether the node has the rumor.
/// </remarks>
internal sealed class EngineRumors(SpreadOptions options, EngineGroup group, EngineClock clock)
{
    private readonly RumorSlot?[] _slots = new RumorSlot?[SpreadEngineOptions.RetainedRumorsLimit];
    private readonly ulong[] _held = new ulong[options.Nodes];
    private readonly int _senders = options.Engine.Senders;
    private int _incomplete;

    /// <summary>Gets the number of rumors published so far.</summary>
    public int Published { get; private set; }

    public bool AreAllPublished => Published == options.Engine.Rumors;

    /// <summary>Gets whether every live node has every retained rumor.</summary>
    public bool IsComplete => _incomplete == 0;

    public void Reset()
    {
        Array.Clear(_held);
        foreach (RumorSlot? slot in _slots)
        {
            slot?.End();
        }

        Published = 0;
        _incomplete = 0;
    }

    /// <summary>Publishes the next rumor, which takes the slot of the oldest one.</summary>
    public RumorSlot Publish(Span<SpreadTrial> results)
    {
        int rumor = Published;
        Retire(rumor & 63, results);
        Published++;
        RumorSlot slot = _slots[rumor & 63] ??= new RumorSlot(options.Nodes);
        slot.Begin(rumor, IdOf(rumor), clock.Tick);
        _incomplete++;
        return slot;
    }

    /// <summary>Records that a node has received a rumor.</summary>
    public void Add(int node, RumorSlot slot, ushort hops)
    {
        _held[node] |= 1UL << (slot.Rumor & 63);
        slot.Hops[node] = hops;
        slot.LastHop = Math.Max(slot.LastHop, hops);
        slot.LastInformed = clock.Tick;
        if (++slot.Informed == options.Live)
        {
            _incomplete--;
        }
    }

    /// <summary>Returns the number of a published rumor; −1 for any other ID.</summary>
    public int NumberOf(in RumorId rumor)
    {
        int origin = group.IndexOf(rumor.Origin);
        if ((uint)origin >= (uint)_senders || rumor.Sequence - 1 >= (ulong)Published || rumor.Group != EngineGroup.Name)
        {
            return -1;
        }

        ulong number = ((rumor.Sequence - 1) * (ulong)_senders) + (ulong)origin;
        return number < (ulong)Published ? (int)number : -1;
    }

    public RumorId IdOf(int rumor) =>
        rumor < 0 ? new RumorId(EngineGroup.Name, default, 0)
        : Find(rumor)?.Id
            ?? new RumorId(EngineGroup.Name, group.IdOf(rumor % _senders), (ulong)(rumor / _senders) + 1);

    /// <summary>Returns the slot of a retained rumor.</summary>
    public RumorSlot? Find(int rumor) =>
        rumor >= 0 && _slots[rumor & 63] is { } slot && slot.Rumor == rumor ? slot : null;

    /// <summary>Returns the slot of a retained rumor that a node has.</summary>
    public RumorSlot? FindHeld(int node, int rumor) => rumor >= 0 && Has(node, rumor) ? Find(rumor) : null;

    /// <summary>Returns whether a node has a retained rumor.</summary>
    public bool Has(int node, int rumor) => ((_held[node] >> (rumor & 63)) & 1) != 0;

    /// <summary>Returns the slots of the rumors that a node has, as bits.</summary>
    public ulong HeldBy(int node) => _held[node];

    /// <summary>
    /// Returns a bit mask of the slots that still hold the rumor that they held when the given rumor was the latest.
    /// </summary>
    public ulong UnchangedSince(int latest)
    {
        int count = latest + 1 - Math.Max(0, Published - 64);
        return count <= 0 ? 0 : BitOperations.RotateLeft(ulong.MaxValue >> (64 - count), (latest + 1 - count) & 63);
    }

    /// <summary>Returns the first rumor of the same origin that a node lacks between its latest one and a new
    /// one.</summary>
    /// <returns>The new rumor itself if there is none.</returns>
    public int FirstInGap(int node, int rumor)
    {
        for (int later = rumor + _senders; later < Published; later += _senders)
        {
            if (Has(node, later))
            {
                return rumor;
            }
        }

        int first = Math.Max(0, Published - SpreadEngineOptions.RetainedRumorsLimit);
        int latest = rumor - _senders;
        while (latest >= first && !Has(node, latest))
        {
            latest -= _senders;
        }

        return latest >= first ? latest + _senders : rumor;
    }

    /// <summary>Removes and returns the slot of the lowest bit.</summary>
    public RumorSlot TakeLowest(ref ulong slots)
    {
        RumorSlot slot = _slots[BitOperations.TrailingZeroCount(slots)]!;
        slots &= slots - 1;
        return slot;
    }

    /// <summary>Ends all rumors and writes their results.</summary>
    public void RetireAll(Span<SpreadTrial> results)
    {
        for (int slot = 0; slot < _slots.Length; slot++)
        {
            Retire(slot, results);
        }
    }

    private void Retire(int index, Span<SpreadTrial> results)
    {
        if (_slots[index] is not { Rumor: >= 0 } slot)
        {
            return;
        }

        bool isComplete = slot.Informed == options.Live;
        _incomplete -= isComplete ? 0 : 1;
        int measured = slot.Rumor - options.Engine.WarmUp;
        if (measured >= 0)
        {
            results[measured] = slot.ToResult(clock.Tick, isComplete);
        }

        slot.End();
        ulong others = ~(1UL << index);
        for (int node = 0; node < _held.Length && !AreAllPublished; node++)
        {
            _held[node] &= others;
        }
    }
}
