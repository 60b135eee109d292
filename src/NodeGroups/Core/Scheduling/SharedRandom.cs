using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>A node's seeded random number generator for code outside the protocol's state machine.
/// Thread-safe.</summary>
/// <param name="seed">The node's seed. This generator derives a separate sequence from it.</param>
internal sealed class SharedRandom(ulong seed)
{
    private readonly Lock _lock = new();
    private readonly DeterministicRandom _random = new DeterministicRandom(seed).Split("shell");

    /// <summary>Returns a number from 0 to below 1.</summary>
    public double NextDouble()
    {
        lock (_lock)
        {
            return _random.NextDouble();
        }
    }

    public void Shuffle<T>(T[] items)
    {
        lock (_lock)
        {
            _random.Shuffle(items.AsSpan());
        }
    }
}
