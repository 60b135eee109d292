using System.Numerics;

namespace NodeGroups.Protocol.Membership;

/// <summary>Detects the members that still answer, but late, so that code with a choice of members can use them
/// last.</summary>
/// <remarks>
/// <para>A member is slow if it reports so itself, or if three of its last eight probes were late. A probe is late if
/// it takes much longer than the member's best round trip of the last minutes, while probes of other members do not. So
/// neither distance nor slow handlers make a member slow. A member that returns after it was declared dead also counts
/// as slow for a while.</para>
/// <para>The result is a local estimate and only a preference. No guarantee may depend on it.</para>
/// </remarks>
internal sealed class SlowMembers(MembershipState state)
{
    /// <summary>How many of the last eight probes must be late. Two late probes would also occur on a network that
    /// loses a few packets.</summary>
    private const int LateProbes = 3;

    /// <summary>The minimum time for which a member stays slow, in probe intervals. A slow member seems responsive as
    /// soon as it gets no work, and must not get all its work back at once.</summary>
    private const int ProbationIntervals = 15;

    private static readonly TimeSpan s_margin = TimeSpan.FromMilliseconds(40);

    /// <summary>
    /// The period after which the best round trip is measured anew. A delay that lasts a whole period counts as
    /// distance, as on a backup line. If the member's process is the cause, the member reports that itself.
    /// </summary>
    private static readonly TimeSpan s_period = TimeSpan.FromMinutes(2);

    private readonly Dictionary<NodeId, History> _histories = [];

    /// <summary>The members with evidence of slowness, in the order in which the evidence arrived.</summary>
    private readonly List<NodeId> _candidates = [];

    /// <summary>The slow members. Immutable, and replaced only when they change. Other threads may read a slightly old
    /// value.</summary>
    public NodeId[] Current { get; private set; } = [];

    public int Count => _histories.Count;

    private int ProbedCount => state.Table.NeighboursOf(state.Self.Id).Length;

    /// <summary>Returns whether a member is slow. Any thread may call it.</summary>
    public bool Contains(NodeId member) => Array.IndexOf(Current, member) >= 0;

    /// <summary>Returns the shortest recent round trip to a member; null if it has answered no probe.</summary>
    public TimeSpan? FindBest(NodeId member) => _histories.GetValueOrDefault(member)?.Best;

    /// <summary>Records the end of a probe.</summary>
    /// <param name="member">The probed member.</param>
    /// <param name="roundTrip">The time until its own answer; null if none came.</param>
    public void OnProbed(NodeId member, TimeSpan? roundTrip)
    {
        // If this process is lagging, all answers seem late.
        if (state.Lag == default)
        {
            Record(member, roundTrip);
        }

        Update();
    }

    /// <summary>Records that a member reports its own process as slow. Without the report, a node that never saw the
    /// member responsive would mistake the delay for distance.</summary>
    public void OnReport(NodeId member)
    {
        // A slow node has no reason to prefer itself, and probably shares its machine or its load with the member.
        if (!state.Lag.IsSlow && state.Table.Find(member) is { IsPresent: true })
        {
            // Many processes are busy once, while they compile their code. A probation for that first report would
            // leave the load of a whole deployment to the last old instance.
            MarkSlow(member, probation: IsFirstSlowPeriod(member) ? 0 : ProbationIntervals);
            Update();
        }
    }

    /// <summary>Records that a member is back after it was declared dead. It counts as slow for the probation
    /// period.</summary>
    public void OnReturned(NodeId member)
    {
        MarkSlow(member, ProbationIntervals);
        Update();
    }

    public void OnGone(NodeId member)
    {
        _candidates.Remove(member);
        _histories.Remove(member);
        Update();
    }

    /// <summary>Drops the histories of members that are no longer in the member table.</summary>
    public void Forget()
    {
        _candidates.RemoveAll(member => state.Table.Find(member) is null);
        foreach (NodeId member in _histories.Keys.Where(member => state.Table.Find(member) is null))
        {
            _histories.Remove(member);
        }
    }

    private void Record(NodeId member, TimeSpan? roundTrip)
    {
        History history = HistoryOf(member);
        if (roundTrip is { } time)
        {
            history.OnAnswered(time, state.Now);
        }

        // A missed answer would have taken at least as long as its probe has lasted.
        TimeSpan best = history.Best ?? TimeSpan.Zero;
        TimeSpan excess = roundTrip - best ?? best + state.Settings.ProbeInterval;
        bool isLate = excess > best + s_margin && excess > (2 * FindUsualExcess(except: member)) + s_margin;
        history.Excess = TimeSpan.Max(excess, history.Excess / 2);
        history.Late = (byte)((history.Late << 1) | (isLate ? 1 : 0));
        if (isLate && BitOperations.PopCount(history.Late) >= LateProbes)
        {
            MarkSlow(member, ProbationIntervals);
        }
    }

    /// <summary>Returns the lower median of the other members' excess delay. If this node's own link is saturated, all
    /// answers are late, and no single member is to blame.</summary>
    private TimeSpan FindUsualExcess(NodeId except)
    {
        TimeSpan[] others =
        [
            .. state.Table.NeighboursOf(state.Self.Id).Where(member => member != except)
                .Select(member => _histories.GetValueOrDefault(member)?.Excess ?? TimeSpan.Zero).Order(),
        ];
        return others.Length == 0 ? TimeSpan.Zero : others[(others.Length - 1) / 2];
    }

    private History HistoryOf(NodeId member)
    {
        if (!_histories.TryGetValue(member, out History? history))
        {
            _histories.Add(member, history = new History());
        }

        return history;
    }

    private bool IsFirstSlowPeriod(NodeId member) =>
        HistoryOf(member).SlowPeriods == (_candidates.Contains(member) ? 1 : 0);

    private void MarkSlow(NodeId member, int probation)
    {
        // Within two rounds, the member is probed again.
        int intervals = Math.Max(probation, 2 * ProbedCount);
        History history = HistoryOf(member);
        history.SlowUntil = MonotonicTime.Max(history.SlowUntil, state.Now + (state.Settings.ProbeInterval * intervals));
        if (!_candidates.Contains(member))
        {
            history.SlowPeriods++;
            _candidates.Add(member);
        }
    }

    private void Update()
    {
        if (_candidates.Count == 0 && Current.Length == 0)
        {
            return;
        }

        _candidates.RemoveAll(member => _histories[member].SlowUntil <= state.Now);

        // If most members are late, there is none to prefer.
        NodeId[] slow = 2 * _candidates.Count > ProbedCount + 1 ? [] : [.. _candidates];
        if (!slow.SequenceEqual(Current))
        {
            Current = slow;
        }
    }

    private sealed class History
    {
        private TimeSpan _bestOfPeriod;
        private MonotonicTime _periodEnd;

        /// <summary>The shortest round trip of this period and the one before; null before the first.</summary>
        public TimeSpan? Best { get; private set; }

        /// <summary>How much recent round trips have exceeded the best round trip. Each timely answer halves the
        /// value.</summary>
        public TimeSpan Excess { get; set; }

        /// <summary>A bit for each of the last eight probes, set if it was late.</summary>
        public byte Late { get; set; }

        public MonotonicTime SlowUntil { get; set; }

        /// <summary>How often the member has become slow.</summary>
        public int SlowPeriods { get; set; }

        public void OnAnswered(TimeSpan roundTrip, MonotonicTime now)
        {
            if (now >= _periodEnd)
            {
                Best = Best is null ? roundTrip : _bestOfPeriod;
                _bestOfPeriod = roundTrip;
                _periodEnd = now + s_period;
            }

            _bestOfPeriod = TimeSpan.Min(_bestOfPeriod, roundTrip);
            Best = TimeSpan.Min(Best ?? roundTrip, roundTrip);
        }
    }
}
