namespace NodeGroups.Protocol.Membership;

/// <summary>Exchanges whole member tables with other nodes (push-pull anti-entropy): to join the cluster, to reunite
/// with lost members, and periodically to repair missed updates.</summary>
/// <remarks>In a large cluster, a regular comparison starts with a hash, and ends there if the tables are
/// equal.</remarks>
internal sealed class TableSync(
    MembershipState state, Joiner joiner, StartupPhase startup, ForeignClusterFilter foreign)
{
    /// <summary>The sequence of a ping that finds out who listens at an address; probes count up from 1.</summary>
    private const uint Discovery = uint.MaxValue;

    /// <summary>How many sequence numbers below <see cref="Discovery"/> encode an index in the list of seed nodes. An
    /// answer does not otherwise show which address was dialed.</summary>
    private const uint SeedSequences = 1 << 16;

    /// <summary>The minimum time between two comparisons, per member, because their cost grows with the
    /// table.</summary>
    private static readonly TimeSpan s_pausePerMember = TimeSpan.FromMilliseconds(5);

    private readonly SyncThrottle _throttle = new(state.Settings);
    private MonotonicTime _next = MonotonicTime.Never;
    private TimeSpan _pause;
    private MonotonicTime _lastMessage = MonotonicTime.Zero;
    private bool _hasNewlyJoined;

    /// <summary>When <see cref="Advance"/> has work next.</summary>
    public MonotonicTime NextDeadline => MonotonicTime.Min(
        MonotonicTime.Min(_next, _throttle.NextDeadline), MonotonicTime.Min(joiner.NextAttempt, joiner.StartAloneAt));

    /// <summary>Returns whether a message is the ping of <see cref="Discover"/> or its answer, rather than part of a
    /// probe.</summary>
    public static bool IsDiscovery(MembershipMessage message) =>
        message is Ping { Sequence: >= Discovery - SeedSequences } or Ack { Sequence: >= Discovery - SeedSequences };

    /// <summary>Starts to join, or starts a cluster when there is no other seed node.</summary>
    public void Start()
    {
        Schedule(isSoon: true);
        joiner.Start(state.Now);
        if (joiner.HasJoined)
        {
            OnJoined(ProtocolNoticeKind.Began);
        }

        ContactMissing();
    }

    /// <summary>Performs the contacts, replies and comparisons that are due.</summary>
    public void Advance()
    {
        ContactMissing();
        foreach (NodeAddress seed in joiner.Search.TakeTargets(state.Table, state.Now))
        {
            Discover(seed);
        }

        if (joiner.StartAloneAt <= state.Now)
        {
            joiner.Seeds.PostponeIfLate(state.Lag, state.Now);
        }

        if (joiner.StartAloneAt <= state.Now)
        {
            OnJoined(joiner.StartAlone() ? ProtocolNoticeKind.StartedAlone : ProtocolNoticeKind.Began);
        }

        while (_throttle.TakeNext(state.Now) is { } waiting)
        {
            Answer(waiting);
        }

        if (_next <= state.Now)
        {
            Schedule(isSoon: false);
            Compare();
        }
    }

    /// <summary>Plans the next comparison.</summary>
    /// <param name="isSoon">Whether the tables probably differ. Nodes that join together learn of only some of each
    /// other from the seed node, and nobody gossips what the other members already know.</param>
    public void Schedule(bool isSoon)
    {
        MembershipSettings settings = state.Settings;
        TimeSpan shortest = s_pausePerMember * state.Table.PresentCount;
        TimeSpan pause = startup.IsAwaitingIntroduction ? settings.ProbeInterval
            : isSoon ? TimeSpan.Max(settings.JoinRetryInterval, shortest)
            : _pause * 2;
        _pause = pause < settings.SyncInterval ? pause : settings.SyncInterval;
        _next = state.Now + state.Random.NextTimeSpan(_pause * 0.75, _pause * 1.25);
    }

    /// <summary>Records a membership message, and schedules a comparison if it ends a silence. Messages normally arrive
    /// in every probe interval, so this node was partitioned or suspended, and may have missed updates.</summary>
    public void OnMessage()
    {
        bool wasSilent = state.Now - _lastMessage > state.Settings.ProbeInterval * 2;
        _lastMessage = state.Now;
        if (wasSilent && state.Table.PresentCount > 1 && !startup.IsAwaitingIntroduction)
        {
            Schedule(isSoon: true);
        }
    }

    /// <summary>Answers a node that has sent its whole table. Receiving the table also completes this node's join,
    /// unless this node is awaiting its introduction.</summary>
    public void OnRequest(in Peer from)
    {
        if (!startup.IsAwaitingIntroduction && joiner.Complete(state.Now))
        {
            OnJoined(ProtocolNoticeKind.Joined);
        }

        if (_throttle.TryServe(from, state.Now))
        {
            Answer(from);
        }
    }

    /// <summary>Starts to compare whole tables if a received hash differs. A busy node ignores the hash, and the sender
    /// tries again later.</summary>
    public void Receive(in Peer from, TableHash message)
    {
        if (message.Hash != state.Table.Hash && _throttle.TryServeAtOnce(state.Now))
        {
            SendTable(from, isRequest: true);
        }
    }

    /// <summary>Completes joining with the first whole table received.</summary>
    /// <param name="from">The sender.</param>
    /// <param name="isLast">Whether it was the last part of its table.</param>
    /// <param name="hasChanges">Whether the table changed this node's.</param>
    public void OnReply(in Peer from, bool isLast, bool hasChanges)
    {
        if (isLast && joiner.Complete(state.Now))
        {
            state.AdmittingSeedId = from.Id;
            startup.OnJoined(from);
            OnJoined(ProtocolNoticeKind.Joined);
        }
        else if (hasChanges)
        {
            Schedule(isSoon: true);
        }
    }

    /// <summary>Pings an address to find out which node listens there. That node may know members that this cluster
    /// does not.</summary>
    public void Discover(NodeAddress address)
    {
        int seed = joiner.Seeds.IndexOf(address);
        uint sequence = seed is >= 0 and < (int)SeedSequences ? Discovery - 1 - (uint)seed : Discovery;
        state.Send(joiner.Seeds.PeerAt(address), new Ping(sequence, []));
    }

    /// <summary>Pings a possible former member's address like <see cref="Discover"/>. Unless it is a seed address,
    /// another cluster may use it by now, so a sample of this cluster is sent first.</summary>
    public void Search(NodeAddress address)
    {
        if (joiner.Seeds.IndexOf(address) < 0)
        {
            state.Send(new Peer(NodeId.None, address), foreign.DrawSample());
        }

        Discover(address);
    }

    /// <summary>Returns whether a message is the ping of another cluster's <see cref="Search"/>.</summary>
    public bool IsForeignSearch(NodeId sender, MembershipMessage message) =>
        message is Ping { Sequence: Discovery } && foreign.TakeForeignSender(sender);

    /// <summary>Returns whether a message answers <see cref="Discover"/>. If its sender is not a present member, this
    /// node sends it the table.</summary>
    public bool OnDiscovered(in Peer node, Ack message)
    {
        if (!IsDiscovery(message))
        {
            return false;
        }

        if (message.Sequence != Discovery)
        {
            joiner.Seeds.OnAnswered((int)(Discovery - 1 - message.Sequence), node.Id);
        }

        if (state.Table.Find(node.Id) is not { IsPresent: true })
        {
            SendTable(node, isRequest: true);
        }

        return true;
    }

    /// <summary>Adds the lost members of another node to those this node looks for.</summary>
    public void Receive(LostMembers message)
    {
        foreach (LostMember lost in message.Members.Take(ProtocolLimits.LostMembersPerMessage))
        {
            if (!lost.Address.IsNone && state.Table.FindPresent(lost.Address) is null)
            {
                joiner.AddLost(lost.Address, lost.Age, state.Now);
            }
        }
    }

    /// <summary>Returns true once, after this node has joined.</summary>
    public bool TakeJoined()
    {
        bool hasJoined = _hasNewlyJoined;
        _hasNewlyJoined = false;
        return hasJoined;
    }

    private void Compare()
    {
        if ((startup.Sponsor ?? DrawPartner()) is not { } partner)
        {
            return;
        }

        if (state.Table.IsLarge && startup.Sponsor is null)
        {
            state.Send(partner, new TableHash(state.Table.Hash, state.Table.PresentCount));
        }
        else
        {
            SendTable(partner, isRequest: true);
        }
    }

    /// <summary>
    /// Draws the partner for a comparison: a recently probed peer, or else a neighbour. While few peers are connected,
    /// as after joining, it draws one of them, so that no connections are opened while many nodes join.
    /// </summary>
    private Peer? DrawPartner()
    {
        Member? connected =
            state.Connected is { Count: < ConnectedPeers.EnoughConnections } or { RecentlyProbed.AreEnough: true }
                ? state.Table.Find(state.Connected.Draw(state.Random))
                : null;
        return connected is { IsPresent: true }
            ? connected.ToPeer()
            : state.Table.Draw(1, state.Self.Id, state.Self.Id, state.Random).FirstOrDefault()?.ToPeer();
    }

    private void OnJoined(ProtocolNoticeKind how)
    {
        Schedule(isSoon: true);
        _hasNewlyJoined = true;
        state.Notify(how, state.Self);
    }

    private void Answer(in Peer to)
    {
        SendTable(to, isRequest: false);
        LostMember[] lost = joiner.DrawLost(state.Table, state.Now);
        if (lost.Length > 0)
        {
            state.Send(to, new LostMembers(lost));
            state.Send(to, foreign.DrawSample());
        }
    }

    private void ContactMissing()
    {
        foreach (NodeAddress address in joiner.TakeTargets(state.Table, state.Now))
        {
            if (joiner.HasJoined)
            {
                // A known member may listen there, because seed nodes are often given by name. So send a ping, not the
                // table.
                Search(address);
                continue;
            }

            state.Notify(ProtocolNoticeKind.JoinAttempt, null, address.ToString());
            SendTable(joiner.Seeds.PeerAt(address), isRequest: true);
        }
    }

    /// <summary>
    /// Sends this node's record, the records of recently departed members, and those of all present members. A receiver
    /// that still lists another departed member reveals that in its own table, and is then corrected.
    /// </summary>
    private void SendTable(in Peer to, bool isRequest) => state.Send(
        to,
        [
            state.Self,

            // Departures that are known only from a table are not forwarded, or they would never be pruned.
            .. state.Table.FindRecentlyLeft(state.Now).Where(left => left.WasPresent).Select(left => left.Member),
            .. state.Table.Present.Where(member => member.Id != state.Self.Id),
        ],
        (records, isLast) => new Sync(isRequest, isLast, records));
}
