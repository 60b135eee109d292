using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace NodeGroups.Simulation.Spread;

/// <summary>A timing wheel that holds the pending events of a gossip simulation, in a deterministic order.</summary>
/// <remarks>
/// The wheel has a FIFO list for each of the next 4,096 ticks, so nothing is sorted. Later events wait in an overflow
/// list. That list is scanned once per rotation, and its events are appended to the lists of their ticks.
/// </remarks>
/// <typeparam name="T">An event; small, as it is copied.</typeparam>
internal sealed class EventWheel<T>
    where T : struct
{
    private const int RotationTicks = 4096;

    /// <summary>The largest capacity that a tick's list keeps for the next rotation.</summary>
    private const int KeptLength = 65_536;

    private readonly List<T>[] _slots = [.. Enumerable.Range(0, RotationTicks).Select(static _ => new List<T>())];
    private readonly List<(long Tick, T Event)> _later = [];
    private int _read;

    public long Now { get; private set; }

    /// <summary>Gets the number of events not yet taken.</summary>
    public int Count { get; private set; }

    private List<T> Current => _slots[Now & (RotationTicks - 1)];

    /// <summary>Removes all events and goes back to tick 0.</summary>
    public void Reset()
    {
        foreach (List<T> slot in _slots)
        {
            slot.Clear();
        }

        _later.Clear();
        Now = 0;
        Count = 0;
        _read = 0;
    }

    /// <summary>Adds an event.</summary>
    /// <param name="ahead">How many ticks from now; 0 puts it behind what is there now.</param>
    /// <param name="happening">The event.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Add(long ahead, in T happening)
    {
        Count++;
        if (ahead >= RotationTicks)
        {
            _later.Add((Now + ahead, happening));
            return;
        }

        _slots[(Now + ahead) & (RotationTicks - 1)].Add(happening);
    }

    /// <summary>Advances to the first tick that has events, which can be the current tick.</summary>
    /// <returns>False if no event is left.</returns>
    public bool MoveNext()
    {
        if (Count == 0)
        {
            return false;
        }

        while (Current.Count == 0)
        {
            if (Count == _later.Count)
            {
                Now = _later.Min(static later => later.Tick) & ~(RotationTicks - 1L);
                DrainOverflow();
            }
            else if ((++Now & (RotationTicks - 1)) == 0)
            {
                DrainOverflow();
            }
        }

        return true;
    }

    /// <summary>Takes events of the current tick, in order; they are valid until the next call.</summary>
    /// <returns>The events; empty if the tick currently has no more.</returns>
    public ReadOnlySpan<T> Take()
    {
        List<T> slot = Current;
        ReadOnlySpan<T> events = CollectionsMarshal.AsSpan(slot)[_read..];
        _read = slot.Count;
        Count -= events.Length;
        if (events.Length == 0)
        {
            slot.Clear();
            slot.Capacity = slot.Capacity > KeptLength ? 0 : slot.Capacity;
            _read = 0;
        }

        return events;
    }

    private void DrainOverflow()
    {
        long end = Now + RotationTicks;
        foreach ((long tick, T happening) in _later)
        {
            if (tick < end)
            {
                _slots[tick & (RotationTicks - 1)].Add(happening);
            }
        }

        _later.RemoveAll(later => later.Tick < end);
    }
}
