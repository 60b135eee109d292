using NodeGroups.Protocol;
using NodeGroups.Protocol.Membership;

namespace NodeGroups.Tests.Gossip;

/// <summary>One engine with its effects written down.</summary>
internal sealed class GossipProbe : IEffects, IMembership
{
    public GossipProbe(
        int index,
        GossipSettings? settings = null,
        ulong seed = 1,
        int runBytes = 0,
        bool awaitsReceipts = true,
        TimeSpan? applicationAge = null,
        long? budget = null)
    {
        Id = IdOf(index);
        Settings = new MachineSettings
        {
            Id = Id,
            Name = $"n{index}",
            Address = NodeAddress.Loopback(1000 + index),
            RandomSeed = seed,
            RunBytes = runBytes,
            AwaitsReceipts = awaitsReceipts,
            ApplicationAge = applicationAge,
            RetentionBudget = budget,
            LargeBudget = budget,
            Gossip = settings ?? new GossipSettings(),
        };
        DeterministicRandom random = new DeterministicRandom(seed).Split((ulong)index);
        Engine = new GossipEngine(Settings, Counters, this, this, Connected, random);
    }

    public NodeId Id { get; }

    public ConnectedPeers Connected { get; } = new();

    public MachineSettings Settings { get; }

    public NodeCounters Counters { get; } = new();

    public GossipEngine Engine { get; }

    /// <summary>Gets the members of the cluster; those of the group's views are among them.</summary>
    public HashSet<NodeId> ClusterMembers { get; } = [];

    /// <summary>Gets the members that membership takes for slow.</summary>
    public HashSet<NodeId> Slow { get; } = [];

    /// <summary>Gets or sets the silence that membership puts down to a full link.</summary>
    public TimeSpan ExplainedSilence { get; set; }

    /// <summary>Gets or sets the round trip to every member.</summary>
    public TimeSpan Distance { get; set; }

    /// <summary>Gets or sets whether this node is late itself.</summary>
    public bool IsLate { get; set; }

    /// <summary>Gets or sets whether sends and runs are written down.</summary>
    public bool IsRecording { get; set; } = true;

    /// <summary>Gets or sets a callback that runs before each send, notice and progress report, and may
    /// throw.</summary>
    public Action? BeforeEffect { get; set; }

    public List<long> FailedPublications { get; } = [];

    public List<(Peer To, ProtocolMessage Message)> Sent { get; } = [];

    public List<RumorMessage> Delivered { get; } = [];

    public List<(long Token, RumorId Id)> Names { get; } = [];

    /// <summary>Gets the reported losses, each with the number of deliveries before it.</summary>
    public List<(ulong First, long Count, int After)> Losses { get; } = [];

    public List<ProtocolNotice> Notices { get; } = [];

    public int HistoryWarnings { get; private set; }

    public List<TransferProgress> Transfers { get; } = [];

    ProcessLag IMembership.Lag =>
        IsLate ? new ProcessLag(Delay: TimeSpan.FromSeconds(1), Duration: TimeSpan.Zero) : default;

    public static NodeId IdOf(int index) => new(DeterministicRandom.Mix((ulong)index + 1), (ulong)index + 1);

    public static Peer PeerOf(int index) => new(IdOf(index), NodeAddress.Loopback(1000 + index));

    public static GroupViewChange View(GroupName group, ulong version, params int[] nodes)
    {
        Member[] members = [.. nodes
            .Select(n => new Member(IdOf(n), $"n{n}", NodeAddress.Loopback(1000 + n), MemberStatus.Alive, 0, []))
            .OrderBy(m => m.Id)];
        return new GroupViewChange(new GroupView(group, version, members), [], [], []);
    }

    public static MonotonicTime At(double seconds) => MonotonicTime.FromOrigin(TimeSpan.FromSeconds(seconds));

    public void SetView(GroupGossipOptions options, params int[] nodes) => SetViewAt(0, options, nodes);

    public void SetViewAt(double seconds, GroupGossipOptions options, params int[] nodes)
    {
        ClusterMembers.UnionWith(nodes.Select(IdOf));
        Engine.SetView(View("g", 1, nodes), options, At(seconds));
    }

    public RumorId Publish(double seconds = 0, int bytes = 3)
    {
        Engine.Publish(new PublishRumor(7, "g", RumorKind.Message, "t", new byte[bytes]), At(seconds));
        return Names[^1].Id;
    }

    /// <summary>Publishes a rumor. The members reply at once if it makes the node request acknowledgements.</summary>
    public void PublishAndAcknowledge(double seconds = 0, int bytes = 3)
    {
        (int skipped, int published) = (Sent.Count, Names.Count);
        Publish(seconds, bytes);
        Assert.That(Names, Has.Count.EqualTo(published + 1), "the publication waits");
        foreach ((Peer to, ProtocolMessage message) in Sent[skipped..])
        {
            if (message is ReceiptRequest request)
            {
                Engine.Receive(to, new Receipt(request.Group, request.Last), At(seconds));
            }
        }
    }

    public void Receive(int from, GossipEnvelope message, double seconds = 0) =>
        Engine.Receive(PeerOf(from), message, At(seconds));

    /// <summary>Replies to the queries of the <see cref="RepairWindow"/> among what was sent, apart from the first
    /// messages.</summary>
    public void ReplyToQueries(int skipped, double seconds)
    {
        foreach ((Peer to, ProtocolMessage message) in Sent[skipped..])
        {
            if (message is GossipChunkPull query)
            {
                Engine.Receive(to, new GossipChunkDigest(query.Group, query.Origin, query.Sequence, []), At(seconds));
            }
        }
    }

    /// <summary>Lets time pass, while the members reply to each request for chunks that they have none.</summary>
    public void RunWithoutHolders(double from, double until)
    {
        int answered = 0;
        for (double seconds = from; seconds <= until; seconds += 0.05)
        {
            Engine.Advance(At(seconds));
            int sent = Sent.Count;
            ReplyToQueries(answered, seconds);
            answered = sent;
        }
    }

    public static RumorMessage Rumor(int origin, ulong sequence, int hops = 1) =>
        new("g", IdOf(origin), sequence, hops, RumorKind.Message, "t", new byte[] { 1, 2, 3 });

    public IEnumerable<T> SentOf<T>() => Sent.Select(s => s.Message).OfType<T>();

    public void Send(in Peer to, ProtocolMessage message)
    {
        BeforeEffect?.Invoke();
        if (!IsRecording)
        {
            return;
        }

        Assert.That(to.Id, Is.Not.EqualTo(Id), "sent to itself");
        Sent.Add((to, Settings.RunBytes == 0 ? message : message switch
        {
            RumorRun run => run with { Payloads = run.Payloads.ToArray() },
            RumorMessage rumor => rumor with { Payload = rumor.Payload.ToArray() },
            _ => message,
        }));
    }

    public void DeliverRumor(RumorMessage rumor) => Delivered.Add(rumor);

    public void DeliverRun(RumorRun run) => Delivered.AddRange(IsRecording ? run.ToMessages() : []);

    public void ReportLoss(RumorId first, long count) => Losses.Add((first.Sequence, count, Delivered.Count));

    public void WarnOfHistory(GroupName group) => HistoryWarnings++;

    public void WarnOfOwnHold(GroupName group)
    {
    }

    public void WarnOfSmallHeap()
    {
    }

    public void CallUndelivered(long token, string errorText)
    {
    }

    public void Published(long token, RumorId rumor) => Names.Add((token, rumor));

    public void FailPublication(long token, OutOfMemoryException cause) => FailedPublications.Add(token);

    public void Notify(ProtocolNotice notice)
    {
        BeforeEffect?.Invoke();
        Notices.Add(notice);
    }

    public void TransferChanged(TransferProgress progress)
    {
        BeforeEffect?.Invoke();
        Transfers.Add(progress);
    }

    public void ProbeAnswered(NodeId member, TimeSpan roundTrip) => Assert.Fail("not an effect of gossip");

    public void ViewChanged(GroupViewChange change) => Assert.Fail("not an effect of gossip");

    public void Joined() => Assert.Fail("not an effect of gossip");

    public void LeaveCompleted() => Assert.Fail("not an effect of gossip");

    public void Invoke(in Peer caller, CallRequest request) => Assert.Fail("not an effect of gossip");

    public void CancelInvocation(in Peer caller, ulong callId) => Assert.Fail("not an effect of gossip");

    public void CallCompleted(long token, CallResult result, string errorText, ReadOnlyMemory<byte> payload) =>
        Assert.Fail("not an effect of gossip");

    bool IMembership.IsKnown(NodeId node) => ClusterMembers.Contains(node);

    bool IMembership.IsPresent(NodeId node) => ClusterMembers.Contains(node);

    bool IMembership.IsSlow(NodeId member) => Slow.Contains(member);

    TimeSpan IMembership.FindShortestRoundTrip(NodeId member) => Distance;

    bool IMembership.IsSilenceExplained(NodeId member, TimeSpan silence) => silence < ExplainedSilence;
}
