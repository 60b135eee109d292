namespace NodeGroups.Protocol.Membership;

/// <summary>The state that the parts of the membership protocol share: the member table, this node's record, and the
/// time of the current input.</summary>
internal sealed class MembershipState(MachineSettings settings, NodeCounters counters, IEffects effects)
{
    public MembershipSettings Settings => settings.Membership;

    public NodeCounters Counters => counters;

    public IEffects Effects => effects;

    /// <summary>The generator for all choices but those of the prober and the joiner.</summary>
    public DeterministicRandom Random { get; } = new DeterministicRandom(settings.RandomSeed).Split("membership");

    public MemberTable Table { get; } = new(ProtocolLimits.Members);

    public ConnectedPeers Connected { get; } = new();

    /// <summary>This node's own record.</summary>
    public Member Self { get; private set; } = new(
        settings.Id,
        settings.Name,
        settings.Address,
        MemberStatus.Alive,
        0,
        settings.IsStarting ? new[] { MemberFlags.Starting } : []);

    public bool HasLeft => Self.Status == MemberStatus.Left;

    /// <summary>The seed node through which this node has joined; none before that, or if it was the first.</summary>
    public NodeId AdmittingSeedId { get; set; }

    /// <summary>The record of the seed node <see cref="AdmittingSeedId"/>; null unless that node is alive.</summary>
    public Member? AdmittingSeed => Table.Find(AdmittingSeedId) is { Status: MemberStatus.Alive } seed ? seed : null;

    /// <summary>The time of the current input.</summary>
    public MonotonicTime Now { get; set; }

    /// <summary>How far this node's own process is lagging.</summary>
    public ProcessLag Lag { get; set; }

    public void SetSelf(Member self)
    {
        Self = self;
        Table.Set(self, Now, isMet: true);
    }

    /// <summary>Returns whether a correction for a member may be sent now. It allows one per probe interval.</summary>
    public bool MayCorrect(NodeId id) => Table.MayCorrect(id, Now, Settings.ProbeInterval);

    public void Send(in Peer to, ProtocolMessage message) => effects.Send(to, message);

    /// <summary>Sends records in as many messages as they need.</summary>
    /// <param name="to">The receiver.</param>
    /// <param name="records">The records.</param>
    /// <param name="wrap">Makes a message of some records; the flag marks the last message.</param>
    public void Send(in Peer to, Member[] records, Func<Member[], bool, MembershipMessage> wrap)
    {
        int start = 0;
        while (start < records.Length)
        {
            int end = start;
            int bytes = 0;
            do
            {
                bytes += RecordSize.Of(records[end++]);
            }
            while (end < records.Length && end - start < ProtocolLimits.MembersPerMessage
                && bytes + RecordSize.Of(records[end]) <= RecordSize.BytesPerMessage);

            Send(to, wrap(records[start..end], end == records.Length));
            start = end;
        }
    }

    /// <summary>Sends member updates in as many messages as they need.</summary>
    public void SendUpdates(in Peer to, Member[] records) =>
        Send(to, records, static (part, _) => new MemberUpdates(part));

    /// <summary>Reports an event to the shell's log.</summary>
    public void Notify(ProtocolNoticeKind kind, Member? member, string detail = "") =>
        effects.Notify(new ProtocolNotice(kind, member, detail) { MembersInView = Table.PresentCount });
}
