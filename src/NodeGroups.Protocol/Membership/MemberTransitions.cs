namespace NodeGroups.Protocol.Membership;

/// <summary>Applies changes of a member's status (alive, suspect, dead or left) and their consequences. It starts and
/// ends suspicions, spreads and logs each change, and records lost members.</summary>
internal sealed class MemberTransitions(
    MembershipState state, UpdateDisseminator updates, Prober prober, Joiner joiner, SlowMembers slow) : IProbeContext
{
    private readonly SuspicionTracker _suspicions = new(state.Settings);
    private readonly Queue<(Member Member, bool IsReplaced)> _lost = [];
    private readonly Queue<NodeId> _silentLinks = [];

    /// <inheritdoc/>
    public MonotonicTime Now => state.Now;

    /// <inheritdoc/>
    public ProcessLag Lag => state.Lag;

    public int SuspicionCount => _suspicions.Count;

    /// <summary>When <see cref="Advance"/> has work next.</summary>
    public MonotonicTime NextDeadline => _suspicions.NextDeadline;

    /// <summary>Replaces and spreads this node's own record.</summary>
    public void Announce(Member self)
    {
        state.SetSelf(self);
        updates.Add(self);
    }

    /// <summary>Records the new state of a member.</summary>
    /// <param name="member">The member's new record.</param>
    /// <param name="spread">Whether to send it to others.</param>
    /// <param name="deathCause">Why the member is dead, if it is.</param>
    /// <param name="isMet">Whether the record comes from the member itself.</param>
    public void Apply(Member member, bool spread, DeathCause deathCause = DeathCause.Silence, bool isMet = false)
    {
        Member? before = state.Table.Find(member.Id);
        if (!state.Table.Set(member, Now, isMet))
        {
            state.Counters.MessagesDropped++;
            return;
        }

        if (spread)
        {
            updates.Add(member);

            // The newest update is sent first, so a predecessor's departure arrives before this join.
            if (before is null && member.IsPresent && FindPredecessor(member.Address) is { } former)
            {
                updates.Add(former);
            }
        }

        if (member.Status != MemberStatus.Suspect || before?.Incarnation != member.Incarnation)
        {
            _suspicions.Remove(member.Id);
        }

        if (member.IsPresent && before?.Status == MemberStatus.Dead)
        {
            slow.OnReturned(member.Id);
        }

        if (member.Status == MemberStatus.Suspect)
        {
            _suspicions.Start(member.Id, Now, state.Table.PresentCount);
            state.Notify(ProtocolNoticeKind.MemberSuspected, member);
        }
        else if (!member.IsPresent)
        {
            OnGone(member, wasPresent: before is { IsPresent: true }, deathCause);
        }
        else if (before?.Status != MemberStatus.Alive)
        {
            if (before?.Status == MemberStatus.Suspect)
            {
                prober.OnMemberRefutation(member.Id, Now);
            }

            state.Notify(before is null ? ProtocolNoticeKind.MemberJoined : ProtocolNoticeKind.MemberRefuted, member);
        }
    }

    /// <summary>Declares a member dead and spreads it.</summary>
    public void DeclareDead(Member member, DeathCause cause) =>
        Apply(member.With(MemberStatus.Dead), spread: true, cause);

    /// <summary>Returns whether a received report of a death must be treated as a mere suspicion.</summary>
    /// <remarks>
    /// When a partition ends, each side reports the running members of the other side as dead, and a report does not
    /// show its origin. A report is therefore believed only if this node has suspected the member for half the
    /// suspicion timeout, or knows a successor at its address. A report with a higher incarnation is also believed,
    /// because it comes from a parent that saw the process exit.
    /// </remarks>
    public bool IsDoubtedDeath(Member received, Member? current) =>
        received.Status == MemberStatus.Dead && current is { IsPresent: true }
        && received.Incarnation == current.Incarnation && state.Table.FindPresent(current.Address)?.Id == current.Id
        && !_suspicions.IsHalfOver(received.Id, state.Table.PresentCount, Now);

    /// <inheritdoc cref="SuspicionTracker.OnSuspended"/>
    public void OnSuspended() => _suspicions.OnSuspended(Now, state.Table.PresentCount);

    /// <summary>
    /// Treats data from a suspected member as a refutation, because the real refutation may be queued behind more data.
    /// This does not apply if the member's port is closed: the data was then left in the sockets by a process that has
    /// exited.
    /// </summary>
    public void OnData(NodeId sender)
    {
        if (_suspicions.FindSilence(sender, Now) is not null)
        {
            _suspicions.Restart(sender, Now, state.Table.PresentCount);
            prober.OnMemberRefutation(sender, Now);
        }
    }

    /// <summary>Declares members dead whose suspicion has ended.</summary>
    public void Advance()
    {
        foreach (NodeId id in _suspicions.TakeExpired(Now))
        {
            if (state.Table.Find(id) is not { Status: MemberStatus.Suspect } member)
            {
                _suspicions.Remove(id);
            }
            else if (_suspicions.IsUnconfirmed(id))
            {
                // No probe of this node has failed and nobody has reported a death, so this node may just have missed
                // the refutation.
                prober.VerifyUnlessBusy(member, this);
            }
            else if (_suspicions.FindSilence(id, Now) is not { } silence || !IsExplained(id, silence))
            {
                DeclareDead(member, DeathCause.Silence);
            }
        }
    }

    /// <summary>Returns whether local lag or congestion can explain a member's silence.</summary>
    /// <remarks>
    /// On a saturated link, frames can wait on a busy connection many times longer than the delays measured on other
    /// connections. A node that has just joined has no measurements, so it cannot yet tell congestion from a partition.
    /// </remarks>
    public bool IsExplained(NodeId member, TimeSpan silence) => prober.IsExplained(silence, this)
        || (_suspicions.Count > 1 && prober.LacksSamples(Now))
        || silence < FindExtendedTimeout(member);

    /// <inheritdoc/>
    public TimeSpan FindExtendedSuspicionTimeout() => FindExtendedTimeout(NodeId.None);

    /// <summary>Takes a member that died or left during this input, and whether another process has its
    /// address.</summary>
    public bool TryTakeLost(out (Member Member, bool IsReplaced) lost) => _lost.TryDequeue(out lost);

    /// <summary>Takes a member that has not answered <see cref="Prober.QueryLink"/>.</summary>
    public bool TryTakeSilentLink(out NodeId member) => _silentLinks.TryDequeue(out member);

    /// <summary>Returns whether a member has left but may still be finishing its calls, because its connection is
    /// open.</summary>
    public bool IsFinishing(Member gone) =>
        gone.Status == MemberStatus.Left && state.Connected.IsConnected(gone.Id);

    /// <inheritdoc/>
    public void Send(in Peer to, ProtocolMessage message) => state.Send(to, message);

    /// <inheritdoc/>
    public IReadOnlyList<Member> Piggyback(NodeId target) => updates.Piggyback(target);

    /// <inheritdoc/>
    public void Suspect(NodeId target, int confirmations, int refusals, bool hard, TimeSpan overtime)
    {
        if (state.Table.Find(target) is { Status: MemberStatus.Alive } member)
        {
            state.Counters.SuspicionsRaised++;
            Apply(member.With(MemberStatus.Suspect), spread: true);
            _suspicions.SetOvertime(target, overtime);
        }

        _suspicions.Confirm(target, confirmations, refusals, hard, state.Table.PresentCount, Now);
    }

    /// <inheritdoc/>
    public void OnDeathConfirmed(NodeId target)
    {
        if (state.Table.Find(target) is { Status: MemberStatus.Suspect } member)
        {
            DeclareDead(member, DeathCause.Hearsay);
        }
    }

    /// <inheritdoc/>
    public void OnAnswered(NodeId target) => _suspicions.Restart(target, Now, state.Table.PresentCount);

    /// <inheritdoc/>
    public void OnMeasured(NodeId target, TimeSpan roundTrip)
    {
        slow.OnProbed(target, roundTrip);
        state.Effects.ProbeAnswered(target, roundTrip);
    }

    /// <inheritdoc/>
    public void OnMissed(NodeId target) => slow.OnProbed(target, roundTrip: null);

    /// <inheritdoc/>
    public void OnLinkSilent(NodeId target) => _silentLinks.Enqueue(target);

    private TimeSpan FindExtendedTimeout(NodeId member) =>
        prober.FindTimeoutMultiplier(member, Now) * _suspicions.ConfiguredTimeout(state.Table.PresentCount);

    private Member? FindPredecessor(NodeAddress address) =>
        state.Table.FindRecentlyLeft(Now).FirstOrDefault(left => left.Member.Address == address)?.Member;

    private void OnGone(Member member, bool wasPresent, DeathCause deathCause)
    {
        bool isDead = member.Status == MemberStatus.Dead;
        if (wasPresent)
        {
            prober.Forget(member.Id);
            slow.OnGone(member.Id);
            if (!IsFinishing(member))
            {
                state.Connected.Forget(member.Id);
            }

            _lost.Enqueue((member, deathCause == DeathCause.Replaced));
            joiner.OnGone(member, state.Table, Now);
            if (isDead && deathCause is DeathCause.Silence or DeathCause.Hearsay)
            {
                joiner.AddLost(member.Address, TimeSpan.Zero, Now, member.Id);
            }

            state.Notify(
                isDead ? ProtocolNoticeKind.MemberDied : ProtocolNoticeKind.MemberLeft,
                member,
                isDead ? DeathText.Describe(deathCause) : string.Empty);
        }

        if (!isDead)
        {
            joiner.RemoveLost(member.Address);
        }
    }
}
