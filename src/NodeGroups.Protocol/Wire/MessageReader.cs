namespace NodeGroups.Protocol;

/// <summary>Decodes the bodies of protocol messages. It returns null for a body that is not valid.</summary>
internal static class MessageReader
{
    /// <summary>Returns whether this build knows a message number.</summary>
    public static bool IsKnown(MessageTag tag) => tag is (>= MessageTag.Ping and <= MessageTag.JoinQueued)
        or (>= MessageTag.Rumor and <= MessageTag.RumorRun)
        or (>= MessageTag.GossipChunk and <= MessageTag.ChannelBatch);

    /// <summary>Returns whether messages with a number travel in the membership lane.</summary>
    public static bool IsMembership(MessageTag tag) => tag <= MessageTag.JoinQueued;

    /// <summary>Reads a body. The caller must reject any trailing bytes.</summary>
    public static ProtocolMessage? Read(ref WireReader reader, MessageTag tag) => tag switch
    {
        MessageTag.Rumor => ReadRumor(ref reader, isRouted: false),
        MessageTag.RoutedRumor => ReadRumor(ref reader, isRouted: true),
        MessageTag.CallRequest => ReadCallRequest(ref reader),
        MessageTag.CallReply => ReadCallReply(ref reader),
        MessageTag.CallCancel => TryReadCallId(ref reader, out ulong id) ? new CallCancel(id) : null,
        MessageTag.ChannelBatch => ReadChannelBatch(ref reader),
        MessageTag.GossipControl => ReadControl(ref reader),
        MessageTag.GossipDigest => ReadDigest(ref reader),
        MessageTag.FloorsRequest =>
            reader.TryReadName(optional: false, out GroupName group) ? new WatermarksRequest(group) : null,
        MessageTag.Floors => ReadWatermarks(ref reader),
        MessageTag.GossipPull => ReadPull(ref reader),
        MessageTag.GossipAges => ReadAges(ref reader),
        MessageTag.RumorTrace or MessageTag.RunTrace or MessageTag.RunHeaders =>
            TraceFormat.ReadRumorTrace(ref reader, tag),
        MessageTag.CallHeaders => TraceFormat.ReadCallHeaders(ref reader),
        MessageTag.GossipChunk or MessageTag.GossipChunkPull or MessageTag.GossipChunkDigest =>
            ChunkMessageFormat.Read(ref reader, tag),
        MessageTag.RumorRun or MessageTag.ReceiptRequest or MessageTag.Receipt =>
            StreamMessageFormat.Read(ref reader, tag),
        MessageTag.LostMembers => ReadLost(ref reader),
        MessageTag.ClusterSample => ClusterSampleFormat.Read(ref reader),
        MessageTag.JoinQueued => reader.TryReadBoolean(out _) ? new JoinQueued() : null,
        MessageTag.TableHash => reader.TryReadWord(out ulong hash)
            && reader.TryReadVarint(int.MaxValue, out ulong members) ? new TableHash(hash, (int)members) : null,
        _ => ReadMembership(ref reader, tag),
    };

    private static bool TryReadCallId(ref WireReader reader, out ulong id) => reader.TryReadVarint(out id) && id > 0;

    private static RumorMessage? ReadRumor(ref WireReader reader, bool isRouted)
    {
        ulong route = 0;
        return reader.TryReadName(optional: false, out GroupName group)
            && reader.TryReadNode(out NodeId origin)
            && reader.TryReadVarint(out ulong sequence) && sequence > 0
            && reader.TryReadVarint(int.MaxValue, out ulong hops)
            && (!isRouted || (reader.TryReadVarint(uint.MaxValue, out route) && route > 0))
            && reader.TryReadByte(out byte kind) && WireLimits.IsValid((RumorKind)kind)
            && reader.TryReadName(optional: false, out GroupName topic)
            && reader.TryReadPayload(out ReadOnlyMemory<byte> payload)
                ? new RumorMessage(
                    group, origin, sequence, (int)hops, (RumorKind)kind, topic.Value, payload, (uint)route)
                : null;
    }

    private static CallRequest? ReadCallRequest(ref WireReader reader) =>
        TryReadCallId(ref reader, out ulong id)
        && reader.TryReadName(optional: true, out GroupName group)
        && reader.TryReadName(optional: false, out GroupName method)
        && reader.TryReadVarint((ulong)WireLimits.Timeout.Ticks, out ulong timeout)
        && reader.TryReadText(WireLimits.TraceParentBytes, out string trace) && WireLimits.IsTraceParent(trace)
        && reader.TryReadPayload(out ReadOnlyMemory<byte> payload)
            ? new CallRequest(id, group, method.Value, new TimeSpan((long)timeout), trace, payload)
            : null;

    private static CallReply? ReadCallReply(ref WireReader reader) =>
        TryReadCallId(ref reader, out ulong id)
        && reader.TryReadByte(out byte result) && WireLimits.IsValid((CallResult)result)
        && reader.TryReadText(ProtocolLimits.ErrorTextBytes, out string error)
        && reader.TryReadPayload(out ReadOnlyMemory<byte> payload)
            ? new CallReply(id, (CallResult)result, error, payload)
            : null;

    private static ChannelBatch? ReadChannelBatch(ref WireReader reader) =>
        reader.TryReadName(optional: false, out GroupName channel)
        && reader.TryReadVarint(out ulong senderToken) && senderToken > 0
        && reader.TryReadVarint(out ulong receiverToken)
        && reader.TryReadVarint(long.MaxValue, out ulong sequence)
        && reader.TryReadSlice(out ReadOnlyMemory<byte> body)
            ? new ChannelBatch(channel.Value, senderToken, receiverToken, sequence, body)
            : null;

    private static GossipControl? ReadControl(ref WireReader reader) =>
        reader.TryReadName(optional: false, out GroupName group)
        && reader.TryReadByte(out byte kind) && WireLimits.IsValid((GossipMessageKind)kind)
        && reader.TryReadId(out NodeId origin)
        && reader.TryReadVarint(out ulong sequence)
        && reader.TryReadVarint(int.MaxValue, out ulong hops)
        && reader.TryReadVarint(out ulong value)
            ? new GossipControl(group, (GossipMessageKind)kind, origin, sequence, (int)hops, value)
            : null;

    private static GossipPull? ReadPull(ref WireReader reader) =>
        reader.TryReadName(optional: false, out GroupName group)
        && reader.TryReadNode(out NodeId origin)
        && reader.TryReadList(ProtocolLimits.SequencesPerPull, 1, TryReadSequence, out ulong[] sequences)
            ? new GossipPull(group, origin, sequences)
            : null;

    private static bool TryReadSequence(ref WireReader reader, out ulong sequence) =>
        reader.TryReadVarint(out sequence);

    private static GossipAges? ReadAges(ref WireReader reader) =>
        reader.TryReadName(optional: false, out GroupName group)
        && reader.TryReadNode(out NodeId origin)
        && reader.TryReadList(ProtocolLimits.AgesPerMessage, WireLimits.AgeBytes, TryReadAge, out RumorAge[] ages)
            ? new GossipAges(group, origin, ages)
            : null;

    private static bool TryReadAge(ref WireReader reader, out RumorAge age)
    {
        age = default;
        if (!reader.TryReadVarint(out ulong sequence) || sequence == 0
            || !reader.TryReadVarint(uint.MaxValue, out ulong milliseconds))
        {
            return false;
        }

        age = new RumorAge(sequence, TimeSpan.FromMilliseconds((long)milliseconds));
        return true;
    }

    private static GossipDigest? ReadDigest(ref WireReader reader) =>
        reader.TryReadName(optional: false, out GroupName group)
        && reader.TryReadBoolean(out bool wantsReply)
        && reader.TryReadList(
            ProtocolLimits.EntriesPerDigest, WireLimits.DigestEntryBytes, TryReadEntry, out DigestEntry[] entries)
            ? new GossipDigest(group, wantsReply, entries)
            : null;

    private static Watermarks? ReadWatermarks(ref WireReader reader) =>
        ReadDigest(ref reader) is { } digest && reader.TryReadVarint(int.MaxValue, out ulong members)
            ? new Watermarks(digest.Group, digest.WantsReply, digest.Entries) { Members = (int)members }
            : null;

    private static bool TryReadEntry(ref WireReader reader, out DigestEntry entry)
    {
        entry = null!;
        if (!reader.TryReadNode(out NodeId origin)
            || !reader.TryReadVarint(out ulong oldest)
            || !reader.TryReadVarint(out ulong watermark)
            || !reader.TryReadWords(ProtocolLimits.WordsPerDigestEntry, out ulong[] above))
        {
            return false;
        }

        entry = new DigestEntry(origin, oldest, watermark, above);
        return true;
    }

    private static MembershipMessage? ReadMembership(ref WireReader reader, MessageTag tag)
    {
        ulong sequence = 0;
        NodeId target = default;
        bool first = false;
        bool second = false;
        bool read = tag switch
        {
            MessageTag.PingRequest =>
                reader.TryReadVarint(uint.MaxValue, out sequence) && reader.TryReadNode(out target),
            MessageTag.Nack => reader.TryReadVarint(uint.MaxValue, out sequence) && reader.TryReadBoolean(out first),
            MessageTag.Sync => reader.TryReadBoolean(out first) && reader.TryReadBoolean(out second),
            MessageTag.MemberUpdates => true,
            _ => reader.TryReadVarint(uint.MaxValue, out sequence),
        };
        if (!read
            || !reader.TryReadList(
                ProtocolLimits.MembersPerMessage, WireLimits.MemberBytes, TryReadMember, out Member[] members))
        {
            return null;
        }

        return tag switch
        {
            MessageTag.Ping => new Ping((uint)sequence, members),
            MessageTag.Ack => new Ack((uint)sequence, members),
            MessageTag.PingRequest => new PingRequest((uint)sequence, target, members),
            MessageTag.Nack => new Nack((uint)sequence, first, members),
            MessageTag.Sync => new Sync(first, second, members),
            _ => new MemberUpdates(members),
        };
    }

    private static LostMembers? ReadLost(ref WireReader reader) =>
        reader.TryReadList(
            ProtocolLimits.LostMembersPerMessage, WireLimits.LostMemberBytes, TryReadLost, out LostMember[] members)
            ? new LostMembers(members)
            : null;

    private static bool TryReadLost(ref WireReader reader, out LostMember member)
    {
        member = default;
        if (!reader.TryReadAddress(out NodeAddress address) || !reader.TryReadVarint(uint.MaxValue, out ulong age))
        {
            return false;
        }

        member = new LostMember(address, TimeSpan.FromSeconds((long)age));
        return true;
    }

    private static bool TryReadMember(ref WireReader reader, out Member member)
    {
        member = null!;
        if (!reader.TryReadNode(out NodeId id)
            || !reader.TryReadName(optional: true, out GroupName name)
            || !reader.TryReadAddress(out NodeAddress address)
            || !reader.TryReadByte(out byte status) || !WireLimits.IsValid((MemberStatus)status)
            || !reader.TryReadVarint(uint.MaxValue, out ulong incarnation)
            || !reader.TryReadList(ProtocolLimits.GroupsPerMember, 2, TryReadGroup, out GroupName[] groups))
        {
            return false;
        }

        for (int i = 1; i < groups.Length; i++)
        {
            if (groups[i] <= groups[i - 1])
            {
                return false;
            }
        }

        member = new Member(id, name.Value, address, (MemberStatus)status, (uint)incarnation, groups);
        return true;
    }

    private static bool TryReadGroup(ref WireReader reader, out GroupName group) =>
        reader.TryReadName(optional: false, out group) && !group.IsReserved;
}
