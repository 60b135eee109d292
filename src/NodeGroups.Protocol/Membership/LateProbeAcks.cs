namespace NodeGroups.Protocol.Membership;

/// <summary>Detects a congested network from late answers to probes, so that the failure detector waits longer before
/// it suspects a member or declares it dead.</summary>
/// <remarks>
/// A saturated link that several members share delays the probes on all its connections, even on idle ones. Each false
/// suspicion sends more frames over the link, until those frames alone keep it saturated. A single late member may just
/// be slow, so only two late members count as congestion.
/// </remarks>
internal sealed class LateProbeAcks(MembershipSettings settings)
{
    public const int SaturatedLinkMultiplier = 6;

    private const int PingsLimit = 64;

    /// <summary>The multiple of the measured delay that a silence may last. The queues may still be growing, and a
    /// helper's answer crosses the link twice.</summary>
    private const int DelaysPerSilence = 3;

    /// <summary>How long a late answer is remembered, in probe intervals. It covers two probes at the worst local
    /// health.</summary>
    private const int RetentionIntervals = 20;

    /// <summary>
    /// The multiple of the suspicion timeout that applies without evidence of a saturated link. It is small because a
    /// lost packet or a short partition also causes late answers and refutations. If a real failure follows, jobs must
    /// still move within 20 seconds with the default settings.
    /// </summary>
    private const int FalseAlarmMultiplier = 2;

    private readonly List<(uint Sequence, NodeId Target, MonotonicTime SentAt)> _unanswered = [];
    private readonly List<(NodeId Member, TimeSpan Delay, MonotonicTime At)> _late = [];

    /// <summary>The members whose answers were overdue although they were alive.</summary>
    private readonly RecentPeers _lateButAlive = new(2 * RetentionIntervals * settings.ProbeInterval);

    /// <summary>The members that were suspected although they were alive.</summary>
    private readonly RecentPeers _refuted = new(2 * RetentionIntervals * settings.ProbeInterval);

    /// <summary>The members whose data kept arriving while their answer was overdue. That distinguishes a saturated
    /// link from a partition.</summary>
    private readonly RecentPeers _busy = new(2 * RetentionIntervals * settings.ProbeInterval);

    private MonotonicTime? _firstPing;

    /// <summary>Returns whether probing started so recently that the first answers over a saturated link could still be
    /// in flight.</summary>
    public bool LacksSamples(MonotonicTime now) => now - _firstPing < RetentionIntervals / 2 * settings.ProbeInterval;

    public void OnPing(uint sequence, NodeId target, MonotonicTime now)
    {
        _firstPing ??= now;
        if (_unanswered.Count == PingsLimit)
        {
            _unanswered.RemoveAt(0);
        }

        _unanswered.Add((sequence, target, now));
    }

    /// <returns>Whether the answer is late.</returns>
    public bool OnAnswer(uint sequence, NodeId from, MonotonicTime now)
    {
        int index = _unanswered.FindLastIndex(ping => ping.Sequence == sequence && ping.Target == from);
        if (index < 0)
        {
            return false;
        }

        TimeSpan delay = now - _unanswered[index].SentAt;
        _unanswered.RemoveAt(index);
        _late.RemoveAll(answer => answer.Member == from || IsOld(answer.At, now));
        if (delay > settings.ProbeTimeout)
        {
            _late.Add((from, delay, now));
            _lateButAlive.Record(from, now);
        }

        return delay > settings.ProbeTimeout;
    }

    /// <summary>Records that a member's data arrives although its answer is overdue.</summary>
    public void OnWaitingBehindData(NodeId member, MonotonicTime now)
    {
        _lateButAlive.Record(member, now);
        _busy.Record(member, now);
    }

    /// <summary>Records that a suspected member has turned out to be alive.</summary>
    public void OnRefutation(NodeId member, MonotonicTime now)
    {
        _lateButAlive.Record(member, now);
        _refuted.Record(member, now);
    }

    /// <summary>Returns whether a member's silence is weak evidence. That is so if the member recently refuted a
    /// suspicion, as its uplink may be saturated, or if two live members were recently late.</summary>
    public bool IsSilenceCommon(NodeId member, MonotonicTime now) => _refuted.Contains(member, now) || _lateButAlive.Count(now) > 1;

    /// <summary>Returns the multiple of the suspicion timeout that a member gets to refute a suspicion; 0 if nothing
    /// explains its silence.</summary>
    public int FindTimeoutMultiplier(NodeId member, MonotonicTime now)
    {
        if (!IsSilenceCommon(member, now))
        {
            return 0;
        }

        return _busy.Contains(member, now) || _busy.Count(now) > 1 ? SaturatedLinkMultiplier : FalseAlarmMultiplier;
    }

    /// <summary>Returns the longest silence that congestion can explain: three times the second-longest recent delay.
    /// With late answers after 4 s and 2 s, that is 6 s.</summary>
    public TimeSpan FindExplainableSilence(MonotonicTime now) => _late.Count < 2 ? TimeSpan.Zero : DelaysPerSilence
        * _late.Where(answer => !IsOld(answer.At, now)).Select(static answer => answer.Delay).OrderDescending().ElementAtOrDefault(1);

    /// <summary>Forgets the unanswered pings, because this process was suspended.</summary>
    public void Clear() => _unanswered.Clear();

    private bool IsOld(MonotonicTime answeredAt, MonotonicTime now) => now - answeredAt > RetentionIntervals * settings.ProbeInterval;
}
