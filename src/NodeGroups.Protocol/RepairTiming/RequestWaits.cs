using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Learns how long repair waits for a missing rumor to arrive by itself, and how long it waits for the reply
/// to a request.</summary>
/// <remarks>
/// <para>Both waits follow the longest recent lags: the times that rumors and replies actually took to arrive.</para>
/// <para>A rumor's lag includes the waits of forwarders that also had to request it. After one slow moment, nodes would
/// thus raise each other's waits to seconds. So a node normally waits for a rumor at most twice as long as a reply
/// takes. It waits longer while most requests prove needless, because the members are then overloaded, and replies
/// would add to their load.</para>
/// <para>Lags are normally rare, so one long lag would count for hours. Every ten seconds, the remembered lags are
/// therefore capped at the time that a reply should take.</para>
/// </remarks>
internal sealed class RequestWaits(GossipSettings settings, GossipDelays delays)
{
    private const double LargestWaitFactor = 64;
    private static readonly TimeSpan s_lagCapInterval = TimeSpan.FromSeconds(10);
    private LearnedDelay _arrival = new(2, Maximum(settings));
    private LearnedDelay _reply = new(3, Maximum(settings));
    private double _waitFactor = 1;
    private MonotonicTime _nextLimit;

    /// <summary>Gets or sets the limit of the learned waits: a part of the time for which members retain
    /// rumors.</summary>
    public TimeSpan Limit { get; set; } = TimeSpan.MaxValue;

    /// <summary>Gets the wait before the first request.</summary>
    public TimeSpan ArrivalDelay => TimeSpan.Max(delays.Pull, TimeSpan.Min(Limit, LearnedArrivalDelay));

    /// <summary>Gets the learned part of <see cref="ArrivalDelay"/>; zero if no missing rumor has recently arrived by
    /// itself.</summary>
    public TimeSpan LearnedArrivalDelay =>
        TimeSpan.Min(_arrival.AtLeast(default), 2 * _waitFactor * TimeSpan.Max(delays.ReplyTimeout, _reply.Longest));

    public TimeSpan ReplyTimeout =>
        TimeSpan.Max(delays.ReplyTimeout, TimeSpan.Min(Limit, _reply.AtLeast(delays.ReplyTimeout)));

    /// <summary>Records that a rumor arrived by itself.</summary>
    /// <param name="lag">The time since a peer mentioned it.</param>
    /// <param name="wasRequested">Whether it had been requested, needlessly.</param>
    public void OnArrival(TimeSpan lag, bool wasRequested)
    {
        _arrival.AddLag(lag);
        _waitFactor = wasRequested ? Math.Min(1.25 * _waitFactor, LargestWaitFactor) : _waitFactor;
    }

    /// <summary>Records a reply.</summary>
    /// <param name="lag">The time since the request.</param>
    /// <param name="isFirst">Whether the rumor had not arrived by itself before.</param>
    public void OnReply(TimeSpan lag, bool isFirst)
    {
        _reply.AddLag(lag);
        if (isFirst)
        {
            _arrival.Shorten();
            _waitFactor = Math.Max(1, _waitFactor / 2);
        }
    }

    /// <summary>Caps the remembered lags at the time of a reply, at most every ten seconds.</summary>
    public void LimitLags(MonotonicTime now)
    {
        if (now >= _nextLimit)
        {
            _nextLimit = now + s_lagCapInterval;
            _arrival.Limit(delays.ReplyTimeout);
            _reply.Limit(delays.ReplyTimeout);
        }
    }

    private static TimeSpan Maximum(GossipSettings settings) =>
        TimeSpan.Max(settings.MinimumPullDelay, 20 * settings.RepairInterval);
}
