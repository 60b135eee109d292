using System.Net;

namespace NodeGroups.Transport;

/// <summary>Limits the handshakes per second of each remote host, like a token bucket that holds two seconds of tokens.
/// The owner's lock guards it.</summary>
internal sealed class HandshakeRates(int perSecond, TimeProvider time)
{
    /// <summary>The maximum number of tracked hosts. Beyond it, hosts are forgotten and only the other limits
    /// apply.</summary>
    private const int KeptLimit = 4096;

    /// <summary>The time at which each host's bucket is full again.</summary>
    private readonly Dictionary<IPAddress, long> _rested = [];
    private readonly long _pause = Math.Max(1, time.TimestampFrequency / perSecond);
    private readonly long _most = 2 * time.TimestampFrequency;

    /// <summary>Gets the number of hosts whose rate is known.</summary>
    public int Count => _rested.Count;

    /// <summary>Counts a handshake of a host.</summary>
    /// <returns>False if the host has exceeded its rate.</returns>
    public bool TryTake(IPAddress host)
    {
        long now = time.GetTimestamp();
        long rested = Math.Max(now, _rested.GetValueOrDefault(host)) + _pause;
        if (rested - now > _most)
        {
            return false;
        }

        if (_rested.Count >= KeptLimit)
        {
            Forget(now);
        }

        _rested[host] = rested;
        return true;
    }

    private void Forget(long now)
    {
        foreach ((IPAddress host, long rested) in _rested)
        {
            if (rested <= now)
            {
                _rested.Remove(host);
            }
        }

        if (_rested.Count > KeptLimit / 2)
        {
            _rested.Clear();
        }
    }
}
