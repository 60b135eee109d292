using NodeGroups.Protocol.Calls;

namespace NodeGroups.Protocol.Membership;

/// <summary>Tracks the suspected members, and the deadline by which each must refute its suspicion to avoid being
/// declared dead.</summary>
/// <remarks>
/// <para>A single node can be wrong, so confirmations shorten SWIM's suspicion timeout, as in Lifeguard (Dadgar,
/// Phillips, Currey 2017). With c of k expected confirmations, the timeout is the configured time multiplied by 2 -
/// ln(c + 1) / ln(k + 1). For k = 3, the factor is 2 without a confirmation, 1.5 with one, and 1 with three.</para>
/// <para>A confirmation is a helper's own failed ping (a nack). A forwarded record does not count, because it does not
/// name the accuser. If the member has refused connections from this node and from enough helpers, the timeout drops to
/// <see cref="MembershipSettings.ConfirmedSuspicionTimeout"/>.</para>
/// </remarks>
internal sealed class SuspicionTracker(MembershipSettings settings)
{
    private const int EnoughConfirmations = 3;

    private readonly Dictionary<NodeId, Suspicion> _suspicions = [];
    private readonly DeadlineHeap<Suspicion> _deadlines = new();
    private long _order;

    public int Count => _suspicions.Count;

    /// <summary>When the next suspicion ends.</summary>
    public MonotonicTime NextDeadline => _deadlines.Next;

    /// <summary>Gets the minimum time that a silent member has to refute a suspicion.</summary>
    public TimeSpan ConfiguredTimeout(int members) =>
        settings.ProbeInterval * (settings.SuspicionMultiplier * Math.Max(1, Math.Log10(Math.Max(1, members))));

    /// <summary>Gets the duration of a suspicion.</summary>
    /// <param name="members">The number of present members, this node included.</param>
    /// <param name="confirmations">The number of independent confirmations so far.</param>
    public TimeSpan Timeout(int members, int confirmations)
    {
        TimeSpan configured = ConfiguredTimeout(members);
        int expected = Math.Min(EnoughConfirmations, members - 2);
        return expected <= 0
            ? configured
            : configured * (2 - Math.Min(1, Math.Log(confirmations + 1) / Math.Log(expected + 1)));
    }

    /// <summary>Gets how many helpers must have been refused, too, before a refusal here shortens a
    /// suspicion.</summary>
    /// <param name="members">The number of present members, this node and the suspected one included.</param>
    /// <returns>Two, or fewer if there are fewer other members.</returns>
    public static int RefusalsNeeded(int members) => Math.Clamp(members - 2, 0, 2);

    /// <summary>Starts a suspicion, unless there is one.</summary>
    public void Start(NodeId id, MonotonicTime now, int members)
    {
        Suspicion suspicion = new(id, ++_order) { Started = now, Deadline = now + Timeout(members, 0) };
        if (_suspicions.TryAdd(id, suspicion))
        {
            _deadlines.Add(suspicion);
        }
    }

    /// <summary>
    /// Returns whether a member has been suspected for half the configured time. Requiring the whole time would reject
    /// valid reports of a death, because the reporting node started its suspicion earlier than this node.
    /// </summary>
    public bool IsHalfOver(NodeId id, int members, MonotonicTime now) =>
        Find(id) is { } suspicion && now - suspicion.Started >= ConfiguredTimeout(members) / 2;

    /// <summary>Shortens a suspicion by what probes have shown so far. Never lengthens it.</summary>
    public void Confirm(NodeId id, int confirmations, int refusals, bool hard, int members, MonotonicTime now)
    {
        if (Find(id) is not { } suspicion)
        {
            return;
        }

        suspicion.IsUnconfirmed = false;
        MonotonicTime deadline = suspicion.Started + Timeout(members, confirmations);
        // Other suspected members may have crashed, too, and then none of them can confirm.
        if (hard && refusals >= RefusalsNeeded(members - (Count - 1)))
        {
            suspicion.IsRefused = true;
            deadline = MonotonicTime.Min(deadline, now + settings.ConfirmedSuspicionTimeout);
        }

        Move(suspicion, MonotonicTime.Min(suspicion.Deadline, deadline));
    }

    /// <summary>Counts the <see cref="Probe.Overtime"/> of the probe that has raised a suspicion as part of its silence.</summary>
    public void SetOvertime(NodeId id, TimeSpan overtime) => Find(id)?.Overtime = overtime;

    /// <summary>Restarts all suspicions as unconfirmed, because this process was suspended and may have missed
    /// refutations. A suspicion then leads to a death only after a new probe has failed.</summary>
    public void OnSuspended(MonotonicTime now, int members)
    {
        foreach (Suspicion suspicion in _suspicions.Values)
        {
            suspicion.IsUnconfirmed = true;
            Restart(suspicion.Id, now, members);
        }
    }

    /// <summary>Restarts a suspicion: the member has answered.</summary>
    public void Restart(NodeId id, MonotonicTime now, int members)
    {
        if (Find(id) is { } suspicion)
        {
            suspicion.Started = now;
            suspicion.Overtime = TimeSpan.Zero;
            suspicion.IsRefused = false;
            Move(suspicion, now + Timeout(members, 0));
        }
    }

    public void Remove(NodeId id)
    {
        if (_suspicions.Remove(id, out Suspicion? suspicion))
        {
            _deadlines.Remove(suspicion);
        }
    }

    /// <summary>Returns whether a member is under suspicion, although no probe of this node has failed.</summary>
    public bool IsUnconfirmed(NodeId id) => Find(id) is { IsUnconfirmed: true };

    /// <summary>Returns how long a suspected member has been silent. Returns null if the member is not suspected, or if
    /// its port is closed, which no delay can explain.</summary>
    public TimeSpan? FindSilence(NodeId id, MonotonicTime now) =>
        Find(id) is { IsRefused: false } suspicion ? now - suspicion.Started + suspicion.Overtime : null;

    /// <summary>Takes the expired suspicions, in the order in which they started. A suspicion that is not removed
    /// expires again after a probe interval.</summary>
    public IEnumerable<NodeId> TakeExpired(MonotonicTime now)
    {
        List<Suspicion> expired = [];
        while (_deadlines.TakeDue(now) is { } suspicion)
        {
            suspicion.Deadline = now + settings.ProbeInterval;
            _deadlines.Add(suspicion);
            expired.Add(suspicion);
        }

        expired.Sort(static (one, other) => one.Order.CompareTo(other.Order));
        return Array.ConvertAll([.. expired], static suspicion => suspicion.Id);
    }

    private Suspicion? Find(NodeId id) => _suspicions.GetValueOrDefault(id);

    private void Move(Suspicion suspicion, MonotonicTime deadline)
    {
        _deadlines.Remove(suspicion);
        suspicion.Deadline = deadline;
        _deadlines.Add(suspicion);
    }

    private sealed class Suspicion(NodeId id, long order) : DeadlineItem
    {
        public NodeId Id { get; } = id;

        public long Order { get; } = order;

        public MonotonicTime Started { get; set; }

        public TimeSpan Overtime { get; set; }

        public bool IsUnconfirmed { get; set; } = true;

        /// <summary>Whether refused connections have shortened the suspicion.</summary>
        public bool IsRefused { get; set; }
    }
}
