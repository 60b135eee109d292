using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The origins whose own copies arrive here long after other members have had them, as across a full link between
/// two sites. What is missing of them stands in their queue, and each request would only add a copy to that link.</summary>
/// <remarks>All groups share it, because they share the connection. A single one may have too few rumors to notice.</remarks>
internal sealed class OriginLags
{
    /// <summary>The part of a lag that is remembered after the next arrival.</summary>
    private const double Memory = 0.9;

    /// <summary>Below this, the usual waits of repair suffice.</summary>
    private static readonly TimeSpan s_shortestLag = TimeSpan.FromMilliseconds(100);

    /// <summary>How long repair waits for an origin from which nothing comes any more.</summary>
    private static readonly TimeSpan s_longestStall = TimeSpan.FromSeconds(4);

    private readonly Dictionary<NodeId, Arrival> _lags = [];

    /// <summary>Records rumors that their origin has sent without a request.</summary>
    /// <param name="origin">The origin.</param>
    /// <param name="lag">For how long this node has known of them.</param>
    /// <param name="now">The time.</param>
    public void OnArrived(NodeId origin, TimeSpan lag, MonotonicTime now)
    {
        if (_lags.Count == 0 && lag < s_shortestLag)
        {
            return;
        }

        if (_lags.Remove(origin, out Arrival last) && now - last.At < s_longestStall)
        {
            lag = TimeSpan.Max(lag, Memory * last.Lag);
        }
        else
        {
            ForgetStalled(now);
        }

        if (lag >= s_shortestLag)
        {
            _lags.Add(origin, new Arrival(lag, now));
        }
    }

    /// <summary>Returns the earliest time at which to request a rumor that may stand in its origin's queue.</summary>
    public MonotonicTime OverdueAt(NodeId origin, MonotonicTime missingSince) => _lags.TryGetValue(origin, out Arrival last)
        ? MonotonicTime.Min(missingSince + (3 * last.Lag), last.At + TimeSpan.Min(2 * last.Lag, s_longestStall))
        : missingSince;

    private void ForgetStalled(MonotonicTime now)
    {
        foreach ((NodeId origin, Arrival last) in _lags)
        {
            if (now - last.At >= s_longestStall)
            {
                _lags.Remove(origin);
            }
        }
    }

    private readonly record struct Arrival(TimeSpan Lag, MonotonicTime At);
}
