using NodeGroups.Protocol;
using NodeGroups.Simulation;

namespace SimulationTests.Streams;

/// <summary>An application that offers messages at a rate and awaits each publication before the next.</summary>
internal sealed class StreamPublisher
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(1);

    private readonly Simulation _simulation;
    private readonly SimulatedNode _origin;
    private readonly int _perSecond;
    private readonly byte[] _payload;
    private readonly MonotonicTime _start;
    private readonly MonotonicTime _end;
    private MonotonicTime? _waitingSince;
    private TimeSpan _longestEnded;

    public StreamPublisher(
        Simulation simulation, SimulatedNode origin, int perSecond, TimeSpan duration, byte[] payload)
    {
        (_simulation, _origin, _perSecond, _payload) = (simulation, origin, perSecond, payload);
        (_start, _end) = (simulation.Now, simulation.Now + duration);
        Continue();
    }

    public long Published { get; private set; }

    /// <summary>Gets the longest time that a publication has waited, including one that still waits.</summary>
    public TimeSpan LongestWait =>
        _simulation.Now - _waitingSince is { } waited && waited > _longestEnded ? waited : _longestEnded;

    private void Continue()
    {
        if (_simulation.Now >= _end)
        {
            return;
        }

        if (Published > (_simulation.Now - _start).TotalSeconds * _perSecond)
        {
            _simulation.Schedule(Tick, Continue);
            return;
        }

        _waitingSince = _simulation.Now;
        _origin.All.Gossip("stream", _payload, _ =>
        {
            _longestEnded = LongestWait;
            _waitingSince = null;
            Published++;
            Continue();
        });
    }
}
