using NodeGroups.Protocol;

namespace NodeGroups.Simulation.Spread;

/// <summary>
/// The virtual clock and event queue of a gossip simulation (<see cref="EngineTrial"/>). It converts between the
/// model's ticks and the time that strategies see.
/// </summary>
internal sealed class EngineClock(TimeSpan meanLatency)
{
    private readonly double _timePerTick = meanLatency.Ticks / (double)LatencyTable.TicksPerUnit;

    public EventWheel<NodeEvent> Events { get; } = new();

    public long Tick => Events.Now;

    public MonotonicTime Time { get; private set; }

    public void Reset()
    {
        Events.Reset();
        Time = MonotonicTime.Zero;
    }

    /// <summary>Moves to the next tick with an event.</summary>
    /// <returns>False if no event is left up to the limit.</returns>
    public bool MoveNext(long limit)
    {
        if (!Events.MoveNext() || Tick > limit)
        {
            return false;
        }

        Time = MonotonicTime.FromOrigin(new TimeSpan((long)(Tick * _timePerTick)));
        return true;
    }

    public void Add(TimeSpan delay, in NodeEvent happening) => Events.Add(TicksOf(delay), happening);

    /// <summary>Converts a span to ticks, rounded up; 0 if it is negative.</summary>
    public long TicksOf(TimeSpan time) =>
        (long)Math.Ceiling(Math.Clamp(time.Ticks / _timePerTick, 0, 1L << 40) - 1e-9);

    /// <summary>Returns the first tick at or after a time.</summary>
    public long TickOf(MonotonicTime time) => (long)Math.Ceiling(time.Ticks / _timePerTick);
}
