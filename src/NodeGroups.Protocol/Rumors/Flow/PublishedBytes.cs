using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Counts what a group or a whole node has published.</summary>
internal sealed class PublishedBytes
{
    /// <summary>What a rumor takes in a queue besides its payload, at most.</summary>
    private const int Overhead = 64;

    /// <summary>8 KiB a second, which the thinnest link carries for several members.</summary>
    private const int LightBytes = 32 * 1024;

    private RecentBytes _recent = new(TimeSpan.FromSeconds(4));
    private long _counted;

    public long Total { get; private set; }

    public void Add(int payloadBytes) => Total += Overhead + payloadBytes;

    /// <summary>Returns whether so little was published lately that it cannot fill a link.</summary>
    public bool IsLight(MonotonicTime now)
    {
        _recent.Add(Total - _counted, now - MonotonicTime.Zero);
        _counted = Total;
        return _recent.Sum < LightBytes;
    }
}
