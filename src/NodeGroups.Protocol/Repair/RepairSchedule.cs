using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Schedules the repair rounds of a group: soon after a new rumor, then at growing intervals.</summary>
/// <remarks>
/// A new rumor postpones the next round, so that digests do not overtake payloads, but not beyond an interval after the
/// last round; and rounds are at least a quarter of that interval apart while new rumors arrive. The first round starts
/// a quarter of a latency, or more by the observed lags, after the rumor should have reached every member: its hops
/// tell when, so that all nodes start together. Seven rounds follow at the same distance, one on each ring; each finds
/// most of the members that were missed where many are dead. Then the distance grows eightfold each time: without
/// faults a burst of rumors costs a node log8(idle interval / a quarter of a latency) + 8 digests, and then one in each
/// idle interval.
/// <para>
/// Nodes with the same rumors contact each other along one cycle, so a node should receive a digest for each of these
/// eight. While it lacks more than one, they are under way, or its peers are dead, uninformed or unreachable: its
/// distance grows only by a quarter, until a twentieth of the idle interval is reached.
/// </para>
/// <para>
/// The distance of a node that retains nothing, such as a new member of an inactive group, grows fourfold each time,
/// and its rounds soon end: it gets new rumors as all members do.
/// </para>
/// <para>
/// A broadcast depends on no forwarder, and TCP loses nothing while its connection lasts. So unless there has been a
/// sign of loss, the schedule is <em>relaxed</em> after one: it waits a whole interval, and backs off at once. The
/// wake-ups for eight rounds would cost several times as much as the rumor. Even one round for each would double the frames
/// of frequent small rumors, of which the next shows that one is lost. So for those, two rounds are <em>stretched</em> to ten
/// intervals.
/// </para>
/// </remarks>
internal sealed class RepairSchedule(
    GossipSettings settings, GossipDelays delays, MissingRumors missing, DeterministicRandom random)
{
    private const ulong FirstRounds = 8;
    private const ulong PromptRounds = 12;
    private const ulong ManyDigests = 1UL << 32;
    private const int QuickShare = 20;
    private const int Stretch = 10;
    private static readonly TimeSpan s_lossMemory = TimeSpan.FromSeconds(3);

    /// <summary>An application that has set the first delay always gets it.</summary>
    private readonly bool _mayRelax = settings.FirstRepairDelay == GossipSettings.UsualFirstRepairDelay;

    /// <summary>So does one that has set the interval.</summary>
    private readonly bool _mayStretch = settings.RepairInterval == GossipSettings.UsualRepairInterval;
    private MonotonicTime _quickUntil = MonotonicTime.Zero;
    private MonotonicTime _pausedUntil = MonotonicTime.Zero;
    private Pace _pace;
    private TimeSpan _delay;
    private ulong _digestsReceived;
    private MonotonicTime _lastRound;
    private MonotonicTime _postponedSince;
    private MonotonicTime? _lastRumor;

    /// <summary>Until when further rumors of a stream are expected.</summary>
    private MonotonicTime _streamEnd;
    private bool _isPostponed;
    private bool _hasCompared;
    private TimeSpan _spreadLeft;

    /// <summary>Gets when the next round is due.</summary>
    public MonotonicTime Next { get => MonotonicTime.Max(field, _pausedUntil); private set; } = MonotonicTime.Never;

    /// <summary>Gets the number of rounds since the last new rumor.</summary>
    public ulong Round { get; private set; }

    private enum Pace
    {
        Quick,
        Relaxed,
        Stretched,
    }

    private enum Phase
    {
        First,
        Quick,
        BackingOff,
        Empty,
    }

    private TimeSpan StretchedInterval => TimeSpan.Max(Stretch * settings.RepairInterval, delays.RepairInterval);

    private TimeSpan FirstDelay => _pace switch
    {
        Pace.Stretched => StretchedInterval,
        Pace.Relaxed => delays.RepairInterval,
        _ => TimeSpan.Max(delays.FirstRepair, TimeSpan.Min(missing.Waits.LearnedArrival, delays.RepairInterval)),
    };

    /// <summary>Schedules a round because this node differs from a peer, or has a first peer. It postpones
    /// none.</summary>
    public void OnDifference(MonotonicTime now)
    {
        MonotonicTime planned = Next;
        SetPace(Pace.Quick);
        Postpone(now);
        Next = MonotonicTime.Min(planned, Next);
    }

    /// <summary>Starts to count rounds anew after a new rumor, so that nodes with the same rumors choose the same
    /// partners.</summary>
    /// <param name="hops">The number of hops to this node.</param>
    /// <param name="members">The number of members.</param>
    /// <param name="now">The time.</param>
    /// <param name="isOld">Whether the others have had it for long, and so send no digests for it.</param>
    /// <param name="path">How it spreads.</param>
    public void OnRumor(int hops, int members, MonotonicTime now, bool isOld = false, RumorPath path = RumorPath.Uncertain)
    {
        if (path == RumorPath.Uncertain)
        {
            // A broadcast that follows must not end the rounds of this one.
            _quickUntil = MonotonicTime.Max(_quickUntil, now + delays.RepairInterval);
        }

        bool isFrequent = _mayStretch && now - _lastRumor < StretchedInterval;
        SetPace(!_mayRelax || now < _quickUntil ? Pace.Quick : path == RumorPath.Direct && isFrequent ? Pace.Stretched : Pace.Relaxed);
        TimeSpan pause = delays.RepairInterval / 4;
        _streamEnd = now - _lastRumor < pause ? now + pause : _streamEnd;
        _lastRumor = now;
        Round = 0;
        _digestsReceived = isOld ? ManyDigests : 0;
        _spreadLeft = delays.SpreadLeft(hops, members);
        Postpone(now);
    }

    /// <summary>Returns to quick rounds for a while, also for a broadcast that has just passed.</summary>
    public void OnSignOfLoss(MonotonicTime now) => Quicken(now + s_lossMemory, now);

    /// <summary>Starts one series of quick rounds, as a publisher may not have reached a suspected member. Further ones
    /// would not help one that has stopped, and one that runs shows its loss by a request.</summary>
    public void OnSuspicion(MonotonicTime now) => Quicken(now + delays.RepairInterval, now);

    /// <summary>Records a digest from a peer that starts an exchange.</summary>
    public void OnDigest() => _digestsReceived++;

    /// <summary>Starts the rounds again after members have gone, as they may not have forwarded rumors; unless the idle
    /// interval is reached.</summary>
    public void OnDeparture(MonotonicTime now)
    {
        if (!Next.IsNever && _delay < settings.IdleRepairInterval)
        {
            OnDifference(now);
        }
    }

    /// <summary>Schedules a round for a rumor that is retained without peers, so that it is removed in time.</summary>
    public void OnRetained(MonotonicTime now)
    {
        if (Next.IsNever)
        {
            Next = now + settings.IdleRepairInterval;
        }
    }

    /// <summary>Schedules the next round after one has run.</summary>
    /// <param name="now">The time.</param>
    /// <param name="hasPeers">Whether there are peers.</param>
    /// <param name="isRetaining">Whether rumors are retained.</param>
    public void Complete(MonotonicTime now, bool hasPeers, bool isRetaining)
    {
        Round++;
        _lastRound = now;
        _hasCompared = isRetaining;
        _spreadLeft = default;
        TimeSpan idle = settings.IdleRepairInterval;
        _delay = _isPostponed ? FirstDelay : _delay;
        _delay *= FactorOf(PhaseAfterRound(isRetaining));
        _delay = _isPostponed && Round >= PromptRounds ? TimeSpan.Max(_delay, delays.RepairInterval / 4) : _delay;
        _isPostponed = false;
        bool isEager = hasPeers && _delay < idle;
        _delay = isEager ? _delay : idle;
        Next = isEager || isRetaining ? now + Jitter(_delay) : MonotonicTime.Never;

        // The quick rounds are for the end of a stream. In each of its short pauses, they would cost more than it does.
        Next = MonotonicTime.Max(Next, _streamEnd);

        // A comparison takes time for each missing rumor, and a node that already awaits thousands learns little from it.
        // Among overloaded nodes, quick rounds would take the processor from the copies that are on their way.
        _pausedUntil = now + QueueTime.Of(missing.Count);
    }

    /// <summary>Cancels the next round.</summary>
    public void Stop()
    {
        _isPostponed = false;
        Next = MonotonicTime.Never;
    }

    private Phase PhaseAfterRound(bool isRetaining) =>
        !isRetaining ? Phase.Empty
        : _pace == Pace.Stretched && Round == 1 ? Phase.First
        : _pace != Pace.Quick ? Phase.BackingOff
        : Round < FirstRounds ? Phase.First
        : FirstRounds > _digestsReceived + 1 && _delay < settings.IdleRepairInterval / QuickShare ? Phase.Quick
        : Phase.BackingOff;

    /// <summary>Gets the factor by which the next round comes later than the last.</summary>
    private static double FactorOf(Phase phase) => phase switch
    {
        Phase.First => 1,
        Phase.Quick => 1.25,
        Phase.BackingOff => 8,
        _ => 4,
    };

    private void Quicken(MonotonicTime until, MonotonicTime now)
    {
        _quickUntil = MonotonicTime.Max(_quickUntil, until);
        if (_pace != Pace.Quick && now - _lastRumor < s_lossMemory)
        {
            OnDifference(now);
        }
    }

    private void SetPace(Pace pace)
    {
        if (pace != _pace)
        {
            _pace = pace;
            _delay = FirstDelay;
        }
    }

    private void Postpone(MonotonicTime now)
    {
        if (!_isPostponed)
        {
            _isPostponed = true;
            _postponedSince = now;
            _delay = Jitter(FirstDelay);
        }

        TimeSpan interval = delays.RepairInterval;
        TimeSpan delay = _spreadLeft + _delay;
        MonotonicTime next = now + delay;
        next = _hasCompared ? MonotonicTime.Max(next, _lastRound + (interval / 4)) : next;
        Next = MonotonicTime.Min(next, _postponedSince + TimeSpan.Max(interval, delay));
    }

    private TimeSpan Jitter(TimeSpan interval) => random.NextTimeSpan(interval * 0.9, interval * 1.1);
}
