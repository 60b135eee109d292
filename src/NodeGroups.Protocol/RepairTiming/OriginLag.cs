using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Tracks how late each origin's rumors have recently arrived, so that repair does not request rumors that are
/// merely queued.</summary>
/// <remarks>
/// The reply to such a request would only lengthen the queue. A rumor's lag is the time from its first mention by a
/// peer to its arrival. Repair waits twice the recent lag, for example up to 4 s after a lag of 2 s. All groups share
/// this table, because they share the connections, and one group may have too few rumors to measure. This is rule 6 of
/// docs/internals/flow-control.md.
/// </remarks>
internal sealed class OriginLag
{
    /// <summary>The factor by which a timeout is extended while the awaited data is known to be queued.</summary>
    public const int TimeoutFactor = 10;

    /// <summary>A lag decays linearly, and is forgotten after this many times its length, which outlasts the
    /// queue.</summary>
    private const int DecayFactor = 8;

    /// <summary>Below this lag, the usual waits of repair suffice. It is half of the queue delay that a publisher
    /// allows.</summary>
    private static readonly TimeSpan s_shortestLag = TimeSpan.FromMilliseconds(100);

    /// <summary>Bounds the wait for a rumor that is really lost. A queue that delivers no copy for this long is
    /// empty.</summary>
    private static readonly TimeSpan s_longestLag = TimeSpan.FromSeconds(8);

    private readonly Dictionary<NodeId, (MonotonicTime ForgottenAt, MonotonicTime LatestCopy)> _lags = [];

    /// <summary>Records a copy that has come along its route.</summary>
    public void OnCopy(NodeId origin, TimeSpan lag, MonotonicTime now)
    {
        ref (MonotonicTime ForgottenAt, MonotonicTime LatestCopy) known = ref CollectionsMarshal.GetValueRefOrNullRef(_lags, origin);
        MonotonicTime forgottenAt = lag < s_shortestLag ? now : now + (DecayFactor * TimeSpan.Min(lag, s_longestLag));
        if (!Unsafe.IsNullRef(ref known))
        {
            known = (MonotonicTime.Max(known.ForgottenAt, forgottenAt), now);
        }
        else if (forgottenAt > now)
        {
            Prune(now);
            _lags.Add(origin, (forgottenAt, now));
        }
    }

    /// <summary>Returns the earliest time at which to request a missing rumor of an origin.</summary>
    public MonotonicTime FindOverdue(NodeId origin, MonotonicTime missingSince, MonotonicTime now) =>
        _lags.TryGetValue(origin, out (MonotonicTime ForgottenAt, MonotonicTime LatestCopy) lag) && lag.ForgottenAt > now
            ? MonotonicTime.Min(
                missingSince + (2 * (lag.ForgottenAt - now) / DecayFactor), lag.LatestCopy + s_longestLag)
            : missingSince;

    private void Prune(MonotonicTime now)
    {
        foreach ((NodeId origin, (MonotonicTime forgottenAt, _)) in _lags)
        {
            if (forgottenAt <= now)
            {
                _lags.Remove(origin);
            }
        }
    }
}
