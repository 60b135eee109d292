using System.Net;

namespace NodeGroups.Transport;

/// <summary>Limits how many handshakes a host may start in a second. Twice as many may come at once after a pause. The
/// owner's lock guards it.</summary>
internal sealed class HandshakeRates(int perSecond, TimeProvider time)
{
    /// <summary>With more hosts than this, the other limits decide.</summary>
    private const int KeptLimit = 4096;

    /// <summary>The time from which each host may start all its handshakes at once again.</summary>
    private readonly Dictionary<IPAddress, long> _rested = [];
    private readonly long _pause = Math.Max(1, time.TimestampFrequency / perSecond);
    private readonly long _most = 2 * time.TimestampFrequency;

    /// <summary>Gets the number of hosts whose rate is known.</summary>
    public int Count => _rested.Count;

    /// <summary>Counts a handshake of a host.</summary>
    /// <returns>False if it has to wait.</returns>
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
