using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Schedules the repair rounds of a group, in which this node sends a digest to a peer: soon after a new
/// rumor, then at growing intervals.</summary>
/// <remarks>
/// <para>A rumor can miss members, for example behind a dead forwarder. So eight quick rounds follow each rumor, one on
/// each ring, and each finds most of the members that were missed. Then the interval grows eightfold with each round,
/// up to the idle interval.</para>
/// <para>The first round starts a quarter of a latency after the rumor should have reached every member, or later if
/// lags were observed. Each node estimates that moment from the hop count, so all nodes start together. The same
/// delay separates the quick rounds. Without faults, a burst of rumors costs a node log8(idle interval / a quarter of a
/// latency) + 8 digests, and then one per idle interval.</para>
/// <para>There are exceptions. A broadcast needs fewer rounds; see <see cref="Intervals"/>. The interval grows more
/// slowly if peers send too few digests, or if nothing is retained; see <see cref="Phase"/>.</para>
/// </remarks>
internal sealed class RepairSchedule(
    GossipSettings settings, GossipDelays delays, MissingRumors missing, DeterministicRandom random)
{
    private const ulong FirstRounds = 8;
    private const ulong UnthrottledRounds = 12;
    private const ulong ManyDigests = 1UL << 32;
    private const int QuickShare = 20;
    private const int Stretch = 10;
    private static readonly TimeSpan s_lossRetention = TimeSpan.FromSeconds(3);

    /// <summary>The schedule is never relaxed if the application has set the first delay.</summary>
    private readonly bool _mayRelax = settings.FirstRepairDelay == GossipSettings.UsualFirstRepairDelay;

    /// <summary>The schedule is never stretched if the application has set the interval.</summary>
    private readonly bool _mayStretch = settings.RepairInterval == GossipSettings.UsualRepairInterval;
    private MonotonicTime _quickUntil = MonotonicTime.Zero;
    private MonotonicTime _pausedUntil = MonotonicTime.Zero;
    private Intervals _intervals;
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

    /// <summary>How soon repair rounds follow a rumor.</summary>
    private enum Intervals
    {
        /// <summary>The usual schedule, which starts with eight quick rounds.</summary>
        Quick,

        /// <summary>After a broadcast without a sign of loss, the first round waits a whole repair interval, and the
        /// interval grows at once. A broadcast needs no forwarder, and TCP loses nothing while its connection lasts.
        /// Eight rounds would cost several times as much as the rumor.</summary>
        Relaxed,

        /// <summary>After frequent small broadcasts, the first two rounds each wait ten repair intervals. Even one
        /// round per rumor would double the frames, and the next rumor reveals a loss anyway.</summary>
        Stretched,
    }

    /// <summary>Determines how fast the interval between repair rounds grows.</summary>
    private enum Phase
    {
        First,

        /// <summary>The interval grows by only a quarter, up to a twentieth of the idle interval, because at least two
        /// digests from peers are missing. A node that has sent eight digests should also have received eight. The
        /// missing digests are in flight, or peers are dead, uninformed or unreachable.</summary>
        Quick,

        BackingOff,

        /// <summary>The node retains nothing, so the interval grows fourfold, and the rounds soon end. New rumors reach
        /// the node anyway.</summary>
        Empty,
    }

    private TimeSpan StretchedInterval => TimeSpan.Max(Stretch * settings.RepairInterval, delays.RepairInterval);

    private TimeSpan FirstDelay => _intervals switch
    {
        Intervals.Stretched => StretchedInterval,
        Intervals.Relaxed => delays.RepairInterval,
        _ => TimeSpan.Max(delays.FirstRepair, TimeSpan.Min(missing.Waits.LearnedArrivalDelay, delays.RepairInterval)),
    };

    /// <summary>Schedules a round because this node differs from a peer, or has its first peer. An earlier round stays
    /// scheduled.</summary>
    public void OnDifference(MonotonicTime now)
    {
        MonotonicTime planned = Next;
        SetIntervals(Intervals.Quick);
        Postpone(now);
        Next = MonotonicTime.Min(planned, Next);
    }

    /// <summary>Restarts the count of rounds after a new rumor, so that nodes with the same rumors choose matching
    /// partners.</summary>
    /// <param name="hops">The number of hops to this node.</param>
    /// <param name="members">The number of members.</param>
    /// <param name="now">The time.</param>
    /// <param name="isOld">Whether the other members received it long ago, and so send no digests for it.</param>
    /// <param name="path">How it spreads.</param>
    public void OnRumor(int hops, int members, MonotonicTime now, bool isOld = false, RouteReliability path = RouteReliability.Uncertain)
    {
        if (path == RouteReliability.Uncertain)
        {
            // A broadcast that follows must not end the quick rounds of this rumor.
            _quickUntil = MonotonicTime.Max(_quickUntil, now + delays.RepairInterval);
        }

        bool isFrequent = _mayStretch && now - _lastRumor < StretchedInterval;
        SetIntervals(!_mayRelax || now < _quickUntil ? Intervals.Quick : path == RouteReliability.Direct && isFrequent ? Intervals.Stretched : Intervals.Relaxed);
        TimeSpan pause = delays.RepairInterval / 4;
        _streamEnd = now - _lastRumor < pause ? now + pause : _streamEnd;
        _lastRumor = now;
        Round = 0;
        _digestsReceived = isOld ? ManyDigests : 0;
        _spreadLeft = delays.SpreadLeft(hops, members);
        Postpone(now);
    }

    /// <summary>Returns to quick rounds for a while, also for a broadcast that has just passed.</summary>
    public void OnSignOfLoss(MonotonicTime now) => Quicken(now + s_lossRetention, now);

    /// <summary>Starts one series of quick rounds, because a publisher may not have reached a suspected member. More
    /// would not help: a stopped member cannot reply, and a running member reveals its loss by a request.</summary>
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
        _delay = _isPostponed && Round >= UnthrottledRounds ? TimeSpan.Max(_delay, delays.RepairInterval / 4) : _delay;
        _isPostponed = false;
        bool isEager = hasPeers && _delay < idle;
        _delay = isEager ? _delay : idle;
        Next = isEager || isRetaining ? now + Jitter(_delay) : MonotonicTime.Never;

        // The quick rounds are meant for the end of a stream. In each short pause, they would cost more than the stream
        // itself.
        Next = MonotonicTime.Max(Next, _streamEnd);

        // A comparison takes time for each missing rumor, and a node that already awaits thousands learns little from
        // it. On overloaded nodes, quick rounds would take CPU time from the copies in flight.
        _pausedUntil = now + QueueingDelay.Of(missing.Count);
    }

    /// <summary>Cancels the next round.</summary>
    public void Stop()
    {
        _isPostponed = false;
        Next = MonotonicTime.Never;
    }

    private Phase PhaseAfterRound(bool isRetaining) =>
        !isRetaining ? Phase.Empty
        : _intervals == Intervals.Stretched && Round == 1 ? Phase.First
        : _intervals != Intervals.Quick ? Phase.BackingOff
        : Round < FirstRounds ? Phase.First
        : FirstRounds > _digestsReceived + 1 && _delay < settings.IdleRepairInterval / QuickShare ? Phase.Quick
        : Phase.BackingOff;

    /// <summary>Gets the factor by which the interval grows after a round.</summary>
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
        if (_intervals != Intervals.Quick && now - _lastRumor < s_lossRetention)
        {
            OnDifference(now);
        }
    }

    private void SetIntervals(Intervals intervals)
    {
        if (intervals != _intervals)
        {
            _intervals = intervals;
            _delay = FirstDelay;
        }
    }

    /// <summary>Postpones the next round, so that digests do not overtake payloads. The total postponement is at most a
    /// repair interval or the first delay, whichever is longer. While rumors arrive, rounds are at least a quarter of a
    /// repair interval apart.</summary>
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
