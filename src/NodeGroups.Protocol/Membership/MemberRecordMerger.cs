namespace NodeGroups.Protocol.Membership;

/// <summary>Merges the member records that other nodes send into the member table. It also refutes suspicions of this
/// node, and sends corrections to nodes with outdated records.</summary>
internal sealed class MemberRecordMerger(
    MembershipState state, MemberTransitions transitions, AddressConflicts conflicts, Prober prober)
{
    private bool _sawOutdatedAccusation;

    /// <summary>This node's incarnation when it last logged that it was declared dead. Reports of a death with a lower
    /// incarnation are not logged again.</summary>
    private uint _deathsReportedBelow;

    /// <summary>Merges the records of a message.</summary>
    /// <param name="from">The sender.</param>
    /// <param name="message">The message.</param>
    /// <param name="spread">Whether to forward changes to other nodes.</param>
    public void Merge(in Peer from, MembershipMessage message, bool spread)
    {
        List<Member> corrections = [];
        foreach (Member sent in message.Updates)
        {
            if (sent.Id == state.Self.Id)
            {
                Refute(sent);
                continue;
            }

            Member? current = state.Table.Find(sent.Id);
            bool isDoubtedDeath = transitions.IsDoubtedDeath(sent, current);
            Member received = isDoubtedDeath ? sent.With(MemberStatus.Suspect) : sent;
            switch (RecordMerge.Decide(received, current, message, isFirstHand: from.Id == received.Id))
            {
                case MergeDecision.Adopt:
                    Adopt(from, received, isNew: current is null, spread);
                    if (from.Id == received.Id && received.IsPresent && current is { Status: MemberStatus.Dead })
                    {
                        // After a pause, the member refutes the suspicion that was waiting in its socket. Without this
                        // correction, it would never learn that it was also declared dead and has been sent nothing
                        // since.
                        corrections.Add(current);
                    }

                    break;
                case MergeDecision.Ignore when current is null && received.Status == MemberStatus.Left
                    && GroupSize.TalksToNeighbours(message.Updates.Count):
                    // A recent departure in the table of a large cluster, where others may still list the member.
                    transitions.Apply(received, spread: false);
                    break;
                case MergeDecision.Ignore when HasMissedRefutation(received, current, message)
                    && state.MayCorrect(received.Id):
                case MergeDecision.Correct when message is Sync || IsDepartureInLargeCluster(current)
                    || state.MayCorrect(received.Id):
                    corrections.Add(current!);
                    break;
                case MergeDecision.Query:
                    state.Counters.MessagesDropped++;
                    if (state.MayCorrect(received.Id))
                    {
                        state.Send(current!.ToPeer(), new Sync(IsRequest: true, IsLast: true, [state.Self]));
                    }

                    break;
                case MergeDecision.Reject:
                    state.Counters.MessagesDropped++;
                    break;
            }

            if (isDoubtedDeath && state.Table.Find(sent.Id) is { Status: MemberStatus.Suspect } suspected)
            {
                prober.VerifyDeath(suspected, transitions);
            }
        }

        state.SendUpdates(from, [.. corrections]);
    }

    /// <summary>Sends the current record to a sender that this node lists as gone, or that has repeated an accusation
    /// which this node has already refuted. It does so at most once per probe interval.</summary>
    /// <remarks>A node that has left still finishes calls, but it neither probes nor compares tables.</remarks>
    public void Correct(in Peer from, ProtocolMessage message)
    {
        bool actsAsMember = message is Ping or PingRequest or Sync { IsRequest: true };
        Member? gone = state.Table.Find(from.Id) is { IsPresent: false } record
            && (actsAsMember || record.Status == MemberStatus.Dead) ? record : null;
        if ((gone is not null || _sawOutdatedAccusation) && state.MayCorrect(from.Id))
        {
            state.Send(from, new MemberUpdates(
                gone is null ? [state.Self] : _sawOutdatedAccusation ? [state.Self, gone] : [gone]));
        }

        _sawOutdatedAccusation = false;
    }

    /// <summary>In a large cluster, only a few members are notified of a departure directly, so they correct every node
    /// that suspects the departed member.</summary>
    private bool IsDepartureInLargeCluster(Member? member) =>
        state.Table.IsLarge && member?.Status == MemberStatus.Left;

    /// <summary>
    /// Returns whether a probe in a large cluster repeats a suspicion that the member has refuted. Only the member's
    /// neighbours verify a suspicion there, so another node that missed the refutation would keep suspecting the
    /// member.
    /// </summary>
    private bool HasMissedRefutation(Member received, Member? current, MembershipMessage message) =>
        state.Table.IsLarge && message is Ping or Ack
        && received.Status == MemberStatus.Suspect && current?.Status == MemberStatus.Alive;

    private void Adopt(in Peer from, Member received, bool isNew, bool spread)
    {
        if (received.IsPresent && received.Address == state.Self.Address)
        {
            conflicts.RejectClaim(received);
            return;
        }

        transitions.Apply(received, spread, DeathCause.Hearsay, isMet: from.Id == received.Id);
        Member? recorded = state.Table.Find(received.Id);
        if (received.IsPresent && isNew && recorded is not null)
        {
            // A connection to the new process proves that the older ones at its address are gone.
            bool isProven = from == received.ToPeer();
            foreach (Member older in state.Table.Others(received.Address, received.Id))
            {
                conflicts.Displace(older.Id, isProven);
            }
        }

        if (recorded is { Status: MemberStatus.Suspect })
        {
            prober.Verify(recorded, transitions);
        }
    }

    private void Refute(Member accusation)
    {
        if (accusation.Status == MemberStatus.Alive)
        {
            return;
        }

        Member self = state.Self;
        if (accusation.Incarnation < self.Incarnation)
        {
            _sawOutdatedAccusation = true;
        }
        else if (!MemberPrecedence.IsPlausible(accusation.Incarnation, self.Incarnation, isNew: false))
        {
            state.Counters.MessagesDropped++;
            return;
        }
        else
        {
            state.Counters.Refutations++;
            prober.OnSelfSuspected();
            transitions.Announce(self.With(MemberStatus.Alive, accusation.Incarnation + 1));
            if (accusation.Status == MemberStatus.Suspect)
            {
                state.Notify(ProtocolNoticeKind.SelfRefuted, state.Self, ProtocolNotice.Suspected);
            }
        }

        // Report a death even if this node has already refuted the suspicion that preceded it.
        if (!accusation.IsPresent && accusation.Incarnation >= _deathsReportedBelow)
        {
            _deathsReportedBelow = state.Self.Incarnation;
            state.Notify(ProtocolNoticeKind.SelfRefuted, state.Self);
        }
    }
}
