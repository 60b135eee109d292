namespace NodeGroups.Simulation;

/// <summary>
/// The simulation's pending events, ordered by time. Events with the same time are first in, first out.
/// </summary>
internal sealed class EventQueue
{
    private readonly PriorityQueue<SimulationEvent, (long Ticks, long Sequence)> _events = new();
    private long _sequence;

    public int Count => _events.Count;

    /// <summary>Gets the time of the first event; <see cref="long.MaxValue"/> when there is none.</summary>
    public long NextTicks => Count == 0 ? long.MaxValue : _events.Peek().Ticks;

    public void Push(long ticks, EventKind kind, SimulatedProcess? life, object? data) =>
        _events.Enqueue(new SimulationEvent(ticks, kind, life, data), (ticks, _sequence++));

    public SimulationEvent Pop() => _events.Dequeue();
}
