namespace NodeGroups.Protocol.Membership;

/// <summary>Learns from the answers that come too late for their probes how long the network takes at present.</summary>
/// <remarks>A link that several members share delays the probes on all its connections, also on those without data. Each
/// false suspicion then sends further frames across it, until these alone keep it full. A single late member shows nothing
/// of the kind, so it takes two.</remarks>
internal sealed class LateAnswers(MembershipSettings settings)
{
    public const int PatienceOnFullLinks = 6;

    private const int PingsLimit = 64;

    /// <summary>The queues may still be growing, and a helper's answer crosses the link twice.</summary>
    private const int DelaysPerSilence = 3;

    /// <summary>Two probes at the worst local health.</summary>
    private const int MemoryInIntervals = 20;

    /// <summary>A lost packet or a short cut causes late answers and objections, too. If a real failure follows, owned
    /// work must still move within 20 seconds at the default times.</summary>
    private const int PatienceAfterMisjudgements = 2;

    private readonly List<(uint Sequence, NodeId Target, MonotonicTime SentAt)> _unanswered = [];
    private readonly List<(NodeId Member, TimeSpan Delay, MonotonicTime At)> _late = [];

    /// <summary>The members whose answers were overdue although they were alive.</summary>
    private readonly RecentPeers _misjudged = new(2 * MemoryInIntervals * settings.ProbeInterval);

    /// <summary>Those among them that have even been suspected.</summary>
    private readonly RecentPeers _objecting = new(2 * MemoryInIntervals * settings.ProbeInterval);

    /// <summary>Those among them whose data kept arriving meanwhile. That tells a full link from a cut.</summary>
    private readonly RecentPeers _busy = new(2 * MemoryInIntervals * settings.ProbeInterval);

    private MonotonicTime? _firstPing;

    /// <summary>Returns whether the first answers across a full link could still be under way.</summary>
    public bool IsUninformed(MonotonicTime now) => now - _firstPing < MemoryInIntervals / 2 * settings.ProbeInterval;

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
            _misjudged.Mark(from, now);
        }

        return delay > settings.ProbeTimeout;
    }

    /// <summary>Records that a member's data arrives although its answer is overdue.</summary>
    public void OnWaitingBehindData(NodeId member, MonotonicTime now)
    {
        _misjudged.Mark(member, now);
        _busy.Mark(member, now);
    }

    /// <summary>Records that a suspected member has turned out to be alive.</summary>
    public void OnObjection(NodeId member, MonotonicTime now)
    {
        _misjudged.Mark(member, now);
        _objecting.Mark(member, now);
    }

    /// <summary>Returns whether silence has lately meant nothing: for a member itself, whose upload may be full, or for two
    /// others.</summary>
    public bool IsSilenceCommon(NodeId member, MonotonicTime now) => _objecting.Contains(member, now) || _misjudged.Count(now) > 1;

    /// <summary>Returns how many configured times to object a member gets; 0 if nothing excuses its silence.</summary>
    public int FindPatience(NodeId member, MonotonicTime now)
    {
        if (!IsSilenceCommon(member, now))
        {
            return 0;
        }

        return _busy.Contains(member, now) || _busy.Count(now) > 1 ? PatienceOnFullLinks : PatienceAfterMisjudgements;
    }

    /// <summary>Returns the longest silence that the recent answers of two members can explain.</summary>
    public TimeSpan FindAllowance(MonotonicTime now) => _late.Count < 2 ? TimeSpan.Zero : DelaysPerSilence
        * _late.Where(answer => !IsOld(answer.At, now)).Select(static answer => answer.Delay).OrderDescending().ElementAtOrDefault(1);

    /// <summary>Forgets the open pings, because this process was suspended.</summary>
    public void Clear() => _unanswered.Clear();

    private bool IsOld(MonotonicTime answeredAt, MonotonicTime now) => now - answeredAt > MemoryInIntervals * settings.ProbeInterval;
}
