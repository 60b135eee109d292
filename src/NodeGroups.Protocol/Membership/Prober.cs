using System.Numerics;

namespace NodeGroups.Protocol.Membership;

/// <summary>The failure detector. It normally probes one member per probe interval, and also any member that seems to
/// have failed.</summary>
/// <remarks>
/// <para>It implements SWIM (Das, Gupta, Motivala 2002). If a member does not answer a ping, other members, called
/// helpers, are asked to ping it. If they get no answer either, the member is suspected.</para>
/// <para>An overloaded node would suspect healthy members, and so cause even more messages. Lifeguard's nacks (a
/// helper's reports that its ping failed) and local health (Dadgar, Phillips, Currey 2017) prevent that: a node that
/// misses answers, or that others suspect, waits longer and probes less often.</para>
/// <para>A refused connection is hard evidence, but only about one route. It raises a suspicion before the probe ends
/// only if a helper was refused too, or if no member could help.</para>
/// </remarks>
internal sealed class Prober(
    MembershipSettings settings,
    NodeId self,
    MemberTable table,
    ConnectedPeers connected,
    NodeCounters counters,
    DeterministicRandom random,
    ProbeAlignment alignment = default)
{
    private const int ProbeLimit = 256;
    private const int LocalHealthLimit = 8;
    private const int HelpersPerProbe = 9;
    private const int VerificationLimit = 8;
    private const int Verifiers = 16;
    private const int MissedLimit = 8;

    /// <summary>The maximum length of a follow-up probe, in probe intervals. It outlasts a brief network outage, and
    /// four waves of follow-up probes reach 32 members.</summary>
    private const int FollowUpIntervals = 3;

    private readonly List<Probe> _probes = [];

    /// <summary>The latest probes that were answered only through a helper. The direct answer may still
    /// arrive.</summary>
    private readonly List<(uint Sequence, NodeId Target)> _missed = [];
    private readonly ProbeRelays _relays = new();
    private readonly LateProbeAcks _late = new(settings);
    private readonly ProbeRound _round = new(self, table, random);
    private uint _sequence;
    private MonotonicTime _nextProbe = MonotonicTime.Zero;
    private (long Count, MonotonicTime TravelUntil) _chunks;

    /// <summary>Lifeguard's multiplier, from 0, the best, to 8.</summary>
    public int LocalHealth { get; private set; }

    /// <summary>The start time of the latest probe that was answered directly and in time.</summary>
    public MonotonicTime LastTimelyProbe { get; private set; }

    /// <summary>When <see cref="Advance"/> has work next.</summary>
    public MonotonicTime NextDeadline
    {
        get
        {
            MonotonicTime next = table.PresentCount > 1 ? _nextProbe : MonotonicTime.Never;
            foreach (Probe probe in _probes)
            {
                next = MonotonicTime.Min(next, probe.Deadline);
            }

            return MonotonicTime.Min(next, _relays.NextDeadline);
        }
    }

    private int TimeoutMultiplier => 1 + LocalHealth;

    private TimeSpan RelayTimeout => (settings.ProbeInterval - settings.ProbeTimeout) * 0.8;

    private bool IsBusy => _probes.Count * TimeoutMultiplier >= VerificationLimit;

    /// <summary>Starts to probe at a random moment of the first interval, so that nodes do not probe in step.</summary>
    public void Start(MonotonicTime now) =>
        _nextProbe = now + random.NextTimeSpan(TimeSpan.Zero, settings.ProbeInterval * TimeoutMultiplier);

    /// <summary>Starts to probe as one of many nodes that may have started together and overloaded their machine. The
    /// local health multiplier starts at log2 of the number of members, and each timely answer halves it.</summary>
    public void StartAmongMany(MonotonicTime now)
    {
        LocalHealth = Math.Min(LocalHealthLimit, BitOperations.Log2((uint)table.PresentCount));
        Start(now);
    }

    /// <summary>Raises the local health multiplier to log2 of the number of changes that all members are about to
    /// handle.</summary>
    public void ExpectLoad(int changes, MonotonicTime now)
    {
        int expected = Math.Min(LocalHealthLimit, BitOperations.Log2((uint)changes));
        if (expected > LocalHealth)
        {
            LocalHealth = expected;
            Start(now);
        }
    }

    /// <summary>Drops all probes, because this process was suspended: it may have missed the answers.</summary>
    public void Resume(MonotonicTime now)
    {
        _probes.Clear();
        _relays.Clear();
        _late.Clear();
        _nextProbe = now;
    }

    public void Advance(IProbeContext context)
    {
        MonotonicTime now = context.Now;
        WatchChunks(now);
        foreach (Probe probe in _probes.ToArray())
        {
            if (probe.DirectDeadline <= now)
            {
                RequestHelp(probe, context);
            }

            if (probe.EndDeadline <= now)
            {
                Fail(probe, context);
            }
        }

        _relays.Advance(context);
        if (_nextProbe <= now && table.PresentCount > 1)
        {
            _nextProbe = alignment.Nearest(now + (settings.ProbeInterval * TimeoutMultiplier));
            if (_round.Next() is { } next)
            {
                Start(next, context);
            }
        }
    }

    /// <summary>Handles an answer of a probed member, or of a helper that reached it.</summary>
    public void Receive(in Peer from, Ack message, IProbeContext context)
    {
        NodeId sender = from.Id;
        if (_late.OnAnswer(message.Sequence, sender, context.Now))
        {
            int needed = (int)(_late.FindExplainableSilence(context.Now) / settings.ProbeInterval);
            LocalHealth = Math.Clamp(needed, LocalHealth, LocalHealthLimit);
        }

        if (_missed.Remove((message.Sequence, sender)))
        {
            counters.Network.RecordLate();
            return;
        }

        if (_probes.Find(one => one.Sequence == message.Sequence) is not { } probe
            || (probe.Target.Id != sender && !probe.Helpers.Contains(sender)))
        {
            _relays.Receive(sender, message, context);
            return;
        }

        _probes.Remove(probe);
        if (probe.Target.Id == sender)
        {
            OnDirectAnswer(probe, context);
        }
        else
        {
            counters.Network.RecordMissed();
            _missed.Add((probe.Sequence, probe.Target.Id));
            _missed.RemoveRange(0, Math.Max(0, _missed.Count - MissedLimit));
            if (probe.IsRefused)
            {
                // Only the link from this node is broken, so its next refusals are not worth a probe.
                table.HoldProbes(probe.Target.Id, context.Now + settings.ProbeInterval);
            }

            context.OnMissed(probe.Target.Id);
        }

        context.OnAnswered(probe.Target.Id);
    }

    /// <summary>Handles the report of a helper that could not reach the probed member either.</summary>
    public void Receive(in Peer from, Nack message, IProbeContext context)
    {
        NodeId sender = from.Id;
        if (_probes.Find(one => one.Sequence == message.Sequence) is { } probe && probe.Helpers.Remove(sender))
        {
            probe.Confirmations++;
            probe.Refusals += message.Refused ? 1 : 0;
            SuspectIfRefused(probe, context);
        }
    }

    /// <summary>Pings a member for another node. Only present members are pinged.</summary>
    public void Receive(in Peer from, PingRequest message, IProbeContext context)
    {
        if (message.Target == self)
        {
            context.Send(from, new Ack(message.Sequence, context.Piggyback(from.Id)));
        }
        else if (table.Find(message.Target) is { IsPresent: true } target && !_relays.IsFull)
        {
            _relays.Start(from, message.Sequence, target, ++_sequence, RelayTimeout, context);
        }
        else
        {
            context.Send(from, new Nack(message.Sequence, false, context.Piggyback(message.Target)));
        }
    }

    /// <summary>Checks whether a member answers a direct ping. A missing answer raises no suspicion.</summary>
    public void QueryLink(Member member, IProbeContext context) => _relays.StartForLink(member, RelayTimeout, context);

    /// <summary>Records that data has arrived from a member, whose answer may be queued behind more data.</summary>
    public void OnData(NodeId sender)
    {
        foreach (Probe probe in _probes)
        {
            if (probe.Target.Id == sender)
            {
                probe.HasSeenData = true;
                probe.Overtime = TimeSpan.Zero;
            }
        }
    }

    /// <summary>Returns whether a silence proves nothing, because the answer may be queued in this process or on a
    /// saturated link.</summary>
    public bool IsExplained(TimeSpan silence, IProbeContext context) =>
        context.Lag.Explains(silence) || silence < _late.FindExplainableSilence(context.Now);

    /// <inheritdoc cref="LateProbeAcks.LacksSamples"/>
    public bool LacksSamples(MonotonicTime now) => _late.LacksSamples(now);

    /// <inheritdoc cref="LateProbeAcks.OnRefutation"/>
    public void OnMemberRefutation(NodeId member, MonotonicTime now) => _late.OnRefutation(member, now);

    /// <inheritdoc cref="LateProbeAcks.FindTimeoutMultiplier"/>
    public int FindTimeoutMultiplier(NodeId member, MonotonicTime now) =>
        counters.Network.LateChunks.IsLinkSaturated(now, settings) ? LateProbeAcks.SaturatedLinkMultiplier : _late.FindTimeoutMultiplier(member, now);

    /// <summary>Drops what concerns a member that is gone.</summary>
    public void Forget(NodeId id)
    {
        _probes.RemoveAll(probe => probe.Target.Id == id);
        _relays.Forget(id);
    }

    /// <summary>Worsens the local health, because others have suspected this node although it is running.</summary>
    public void OnSelfSuspected() => LocalHealth = Math.Min(LocalHealthLimit, LocalHealth + 1);

    /// <summary>Probes a member at once because the transport noticed something about it.</summary>
    public void Investigate(Member member, PeerSignal signal, IProbeContext context)
    {
        bool isRefused = signal == PeerSignal.Refused;
        bool isHelping = _relays.OnSignal(member, isRefused, context);
        if (isRefused)
        {
            ReplaceHelper(member.Id, context);
        }

        Probe? probe = _probes.Find(one => one.Target.Id == member.Id);
        if (probe is null)
        {
            probe = isHelping || !table.MayProbe(member.Id, context.Now) ? null : Start(member, context);
        }
        else if (!isRefused && !probe.IsRepeated)
        {
            probe.IsRepeated = true;
            context.Send(probe.Target, new Ping(probe.Sequence, context.Piggyback(member.Id)));
        }

        if (isRefused && probe is { IsRefused: false })
        {
            probe.IsRefused = true;
            if (probe.IsReportedDead)
            {
                context.OnDeathConfirmed(member.Id);
                return;
            }

            RequestHelp(probe, context);
            SuspectIfRefused(probe, context);
        }
    }

    /// <summary>Probes a member that others suspect. The ping notifies the member of the suspicion, and a failed probe
    /// confirms the suspicion.</summary>
    /// <remarks>To avoid flooding the member and the cluster, only about 16 nodes do so, or only the member's
    /// neighbours in a large cluster. A node with many running probes does not.</remarks>
    public void Verify(Member member, IProbeContext context)
    {
        if (!IsBusy && IsVerifierOf(member))
        {
            VerifyUnlessBusy(member, context);
        }
    }

    /// <summary>Probes a suspected member like <see cref="Verify"/>, even if this node is not among the chosen
    /// nodes.</summary>
    public void VerifyUnlessBusy(Member member, IProbeContext context)
    {
        if (!IsBusy && table.MayProbe(member.Id, context.Now) && Start(member, context) is not null)
        {
            table.HoldProbes(member.Id, context.Now + (settings.ProbeTimeout / 2));
        }
    }

    /// <summary>Probes a member that another node has reported dead. A running member learns of the report and refutes
    /// it. If the process was killed, its machine refuses the connection, which confirms the report.</summary>
    public void VerifyDeath(Member member, IProbeContext context)
    {
        Probe? probe = _probes.Find(one => one.Target.Id == member.Id)
            ?? (table.MayProbe(member.Id, context.Now) ? Start(member, context) : null);
        probe?.IsReportedDead = true;
        if (probe is { IsRefused: true })
        {
            context.OnDeathConfirmed(member.Id);
        }
    }

    private void WatchChunks(MonotonicTime now)
    {
        long count = counters.ChunksSent + counters.ChunksReceived;
        if (count != _chunks.Count)
        {
            _chunks = (count, now + (settings.ProbeInterval * LocalHealthLimit));
        }
    }

    private bool IsVerifierOf(Member member) => table.IsLarge
        ? table.NeighboursOf(self).Contains(member.Id)
        : random.NextInt32(table.PresentCount) < Verifiers;

    private bool IsProbed(Member member) => _probes.Exists(one => one.Target.Id == member.Id);

    private Probe? Start(Member member, IProbeContext context) => Start(member, TimeoutMultiplier, context);

    private Probe? Start(Member member, int timeoutMultiplier, IProbeContext context)
    {
        if (_probes.Count >= ProbeLimit || IsProbed(member))
        {
            return null;
        }

        // The first ping to a member waits for a connection, among the many that a new cluster opens.
        bool hasMet = connected.HasMet(member.Id) || connected.RecentlyProbed.Contains(member.Id);
        Probe probe = new(++_sequence, member.ToPeer(), context.Now, settings, timeoutMultiplier + (hasMet ? 0 : 1));
        _probes.Add(probe);
        _late.OnPing(probe.Sequence, member.Id, context.Now);
        counters.ProbesSent++;
        context.Send(probe.Target, new Ping(probe.Sequence, context.Piggyback(member.Id)));
        return probe;
    }

    private void OnDirectAnswer(Probe probe, IProbeContext context)
    {
        TimeSpan roundTrip = context.Now - probe.Started;
        counters.Network.RecordAnswer(roundTrip);
        context.OnMeasured(probe.Target.Id, roundTrip);
        if (roundTrip > settings.ProbeTimeout)
        {
            return;
        }

        LastTimelyProbe = probe.Started;
        if (LocalHealth > 0)
        {
            LocalHealth /= 2;
            _nextProbe = MonotonicTime.Min(_nextProbe, probe.Started + (settings.ProbeInterval * TimeoutMultiplier));
        }
    }

    private void RequestHelp(Probe probe, IProbeContext context)
    {
        if (!probe.IsIndirect)
        {
            probe.IsIndirect = true;

            // A late answer can mean overload, which new connections would worsen. A refusal needs several helpers to
            // confirm it.
            List<Member> helpers = table.IsLarge && !probe.IsRefused
                ? connected.DrawWithoutDial(settings.IndirectProbes, table, self, probe.Target.Id, random)
                : connected.Draw(settings.IndirectProbes, table, self, probe.Target.Id, random);
            helpers.ForEach(helper => RequestHelp(helper, probe, context));
        }
    }

    private static void RequestHelp(Member helper, Probe probe, IProbeContext context)
    {
        probe.HelpersRequested++;
        probe.Helpers.Add(helper.Id);
        context.Send(
            helper.ToPeer(), new PingRequest(probe.Sequence, probe.Target.Id, context.Piggyback(probe.Target.Id)));
    }

    private void ReplaceHelper(NodeId gone, IProbeContext context)
    {
        foreach (Probe probe in _probes.ToArray())
        {
            if (probe.HelpersRequested < HelpersPerProbe && probe.Helpers.Remove(gone)
                && table.Draw(1, self, probe.Target.Id, random) is [{ } helper]
                && helper.Id != gone && !probe.Helpers.Contains(helper.Id))
            {
                RequestHelp(helper, probe, context);
            }
        }
    }

    private void Fail(Probe probe, IProbeContext context)
    {
        // The answer may be waiting behind the member's data.
        if (!probe.IsRefused && (probe.HasSeenData || IsExplained(context.Now - probe.Started, context)))
        {
            if (probe.HasSeenData)
            {
                _late.OnWaitingBehindData(probe.Target.Id, context.Now);

                // The answer may also be lost, so ping again. Otherwise a steady stream of data would postpone this
                // probe forever, and block further probes of the member.
                context.Send(probe.Target, new Ping(probe.Sequence, context.Piggyback(probe.Target.Id)));
            }

            probe.Postpone(context.Now);
            return;
        }

        // A suspicion and its refutation cross a saturated link hundreds of times, and so cause further suspicions.
        // During congestion, the probe therefore uses up half of the extended time to refute before it raises a
        // suspicion.
        if (!probe.IsRefused && probe.Overtime < context.FindExtendedSuspicionTimeout() / 2)
        {
            probe.Overtime += settings.ProbeInterval;
            probe.Postpone(context.Now);
            return;
        }

        LocalHealth = Math.Min(LocalHealthLimit, LocalHealth + probe.Helpers.Count);

        // Silent helpers indicate overload. In a large cluster, false suspicions would prolong the overload, because
        // each is work for all members. There, the worsened local health also extends the current probe. The same
        // applies while chunks are transferred, which can saturate the link of a member that sends this node nothing.
        bool expectsLoad = table.IsLarge || context.Now < _chunks.TravelUntil;
        if (expectsLoad && probe is { IsRefused: false, Helpers.Count: > 0 } && probe.TryExtend(TimeoutMultiplier))
        {
            return;
        }

        _probes.Remove(probe);
        counters.ProbesFailed++;
        context.OnMissed(probe.Target.Id);
        context.Suspect(probe.Target.Id, probe.Confirmations, probe.Refusals, probe.IsRefused, probe.Overtime);
        if (!table.IsLarge)
        {
            probe.Helpers.ForEach(helper => FollowUp(helper, context));
        }
    }

    /// <summary>
    /// Probes a helper that did not answer, or else the next member that is neither suspected nor being probed. Many
    /// members may have failed together, and at the reduced probe rate it would take minutes to find them.
    /// </summary>
    private void FollowUp(NodeId helper, IProbeContext context)
    {
        Member? member = table.Find(helper);

        // The rest of this round and the next round together contain every member.
        for (int left = 2 * table.PresentCount; left > 0; left--)
        {
            if (member is { Status: MemberStatus.Alive } && !IsProbed(member))
            {
                Start(member, Math.Min(TimeoutMultiplier, FollowUpIntervals), context);
                return;
            }

            member = _round.Next();
        }
    }

    private void SuspectIfRefused(Probe probe, IProbeContext context)
    {
        if (probe.IsRefused && probe.Refusals >= Math.Min(1, SuspicionTracker.RefusalsNeeded(table.PresentCount)))
        {
            context.Suspect(probe.Target.Id, probe.Confirmations, probe.Refusals, true, probe.Overtime);
        }
    }
}
