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
    private readonly Dictionary<IPAddress, long> _fullAt = [];
    private readonly long _tokenInterval = Math.Max(1, time.TimestampFrequency / perSecond);
    private readonly long _burstDuration = 2 * time.TimestampFrequency;

    /// <summary>Gets the number of hosts whose rate is known.</summary>
    public int Count => _fullAt.Count;

    /// <summary>Counts a handshake of a host.</summary>
    /// <returns>False if the host has exceeded its rate.</returns>
    public bool TryTake(IPAddress host)
    {
        long now = time.GetTimestamp();
        long fullAt = Math.Max(now, _fullAt.GetValueOrDefault(host)) + _tokenInterval;
        if (fullAt - now > _burstDuration)
        {
            return false;
        }

        if (_fullAt.Count >= KeptLimit)
        {
            Forget(now);
        }

        _fullAt[host] = fullAt;
        return true;
    }

    private void Forget(long now)
    {
        foreach ((IPAddress host, long fullAt) in _fullAt)
        {
            if (fullAt <= now)
            {
                _fullAt.Remove(host);
            }
        }

        if (_fullAt.Count > KeptLimit / 2)
        {
            _fullAt.Clear();
        }
    }
}
