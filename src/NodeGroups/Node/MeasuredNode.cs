using NodeGroups.Channels;
using NodeGroups.Protocol;
using NodeGroups.Runtime;
using NodeGroups.Transport;
using NodeGroups.Values;

namespace NodeGroups;

/// <summary>Collects the counters and gauges of a node's parts, for the node's status and for metrics.</summary>
internal sealed class MeasuredNode(NodeContext context, ReceivePump pump, ValueKeeper values, ChannelTable channels)
    : IMeasuredNode
{
    private readonly NodeRuntime _runtime = context.Runtime;

    public NodeId Id => context.Id;

    public string Name => context.Name;

    public IReadOnlyList<Member> Members => context.Node.All.View.Members;

    public IReadOnlyList<NodeId> SlowMembers => _runtime.Machine.Slow.Current;

    public int FailedCount => context.History.Losses.Count;

    public long WorkingKeys => context.OwnedWork.CountRunningKeys();

    public NodeCounters Counters => _runtime.Machine.Counters;

    public TransportCounters? TransportCounters => IsTransportMeasured ? context.Transport.Counters : null;

    public int? Connections => IsTransportMeasured ? context.Transport.Connections : null;

    public long RumorsDropped => context.Subscriptions.Dropped;

    public int UnstoredValues => values.Store?.Unstored ?? 0;

    /// <summary>Gets false for a transport that the node cannot see into, because zeros would be wrong.</summary>
    private bool IsTransportMeasured => context.Transport is not OpaqueTransport;

    public IEnumerable<(string KeyId, long Count)> CountKeys() =>
        !IsTransportMeasured ? []
            : Members.Where(member => member.Id != context.Id)
                .CountBy(member => context.Transport.KeyIdOf(member.Id) ?? "unmet")
                .Select(static count => (count.Key, (long)count.Value));

    public IEnumerable<(string Queue, long Count)> Queues() =>
    [
        ("inputs", _runtime.QueuedInputs),
        ("handlers", context.Dispatcher.Waiting),
        ("frames", _runtime.Sender.Backlogs.Total),
        ("subscriptions", context.Subscriptions.Unread),
        ("channels", channels.CountUnacked()),
    ];

    public IEnumerable<(string Reason, long Count)> Drops()
    {
        yield return (FrameDropReasons.Unreadable, pump.Unreadable);
        yield return (FrameDropReasons.Misdirected, pump.Misdirected);
        yield return (FrameDropReasons.NoSender, pump.WithoutSender);
        yield return (FrameDropReasons.NotAdmitted, (context.Transport as WrappedTcp)?.NotAdmitted ?? 0);
        yield return (FrameDropReasons.SendQueueFull, _runtime.Sender.Dropped);
        yield return (FrameDropReasons.SendFailed, _runtime.Sender.Failures.Count);
        yield return (FrameDropReasons.Handler, context.Dispatcher.Dropped);
        yield return (FrameDropReasons.FailedInput, _runtime.Failures.Count);
        yield return (FrameDropReasons.Protocol, Counters.MessagesDropped);
        if (TransportCounters is { } counters)
        {
            yield return (FrameDropReasons.Unreachable, counters.DroppedFor(TransportDropReason.Unreachable));
            yield return (FrameDropReasons.MembershipQueueFull, counters.DroppedFor(TransportDropReason.QueueFull));
            yield return (FrameDropReasons.BrokenConnection, counters.DroppedFor(TransportDropReason.Broken));
            yield return (FrameDropReasons.Closed, counters.DroppedFor(TransportDropReason.Closed));
            yield return (FrameDropReasons.Loss, counters.DroppedFor(TransportDropReason.Loss));
        }
    }

    public IEnumerable<(string Reason, long Count)> ChannelDrops() =>
        [("unconfirmed", channels.Drops.Unacked), ("closed", channels.Drops.Closed)];

    public IEnumerable<(string Group, long Count, long Bytes)> CountValues() =>
        from copy in values.Groups.Select(static one => one.Copy)
        let size = copy.Read(static table => (table.ValueCount, table.ValueBytes))
        where size.ValueCount > 0 || copy.Group == GroupName.All
        select (copy.Group.Value, (long)size.ValueCount, size.ValueBytes);

    public IEnumerable<(string Result, long Count)> ValueWrites() =>
    [
        ("unconfirmed", values.Report.WritesWith(new WriteResult(IsCopied: false, IsStored: false))),
        ("copied", values.Report.WritesWith(new WriteResult(IsCopied: true, IsStored: false))),
        ("stored", values.Report.WritesWith(new WriteResult(IsCopied: false, IsStored: true))),
        ("copied-and-stored", values.Report.WritesWith(new WriteResult(IsCopied: true, IsStored: true))),
    ];

    public IEnumerable<(string Reason, long Count)> ValueRefusals() =>
    [
        ("full", values.Report.RefusedFor(ValueRefusal.Full)),
        ("overfull", values.Report.RefusedFor(ValueRefusal.Overfull)),
        ("invalid", values.Report.RefusedFor(ValueRefusal.Invalid)),
        ("unreadable", values.Report.RefusedFor(ValueRefusal.Unreadable)),
        ("setting", values.Report.RefusedFor(ValueRefusal.Setting)),
    ];

    public NodeTotals ReadTotals(long heapUsed, long heapTotal) => new()
    {
        BytesSent = TransportCounters?.BytesSent ?? 0,
        BytesReceived = TransportCounters?.BytesReceived ?? 0,
        Connections = Connections ?? 0,
        ConnectionsDialled = TransportCounters?.ConnectionsDialled ?? 0,
        MessagesHandled = Counters.MessagesReceived + pump.ChannelBatches,
        MessagesSent = Counters.MessagesSent,
        MessagesDropped = Drops().Sum(drop => drop.Count),
        RumorsPublished = Counters.RumorsPublished,
        RumorsDelivered = Counters.RumorsDelivered,
        RumorsRedundant = Counters.RumorsRedundant,
        RumorsLost = Counters.RumorsLost,
        RumorsDropped = RumorsDropped,
        RumorsHeld = Counters.PublicationsHeld,
        PayloadsSent = Counters.PayloadsSent,
        PayloadsRepaired = Counters.PayloadsRepaired,
        GossipControlsSent = Counters.GossipControlsSent,
        TransfersCompleted = Counters.TransfersCompleted,
        TransfersDropped = Counters.TransfersDropped,
        ChunkBytesSent = Counters.ChunkBytesSent,
        LargeBytesHeld = Counters.LargeBytesHeld,
        CallsStarted = Counters.CallsStarted,
        CallsServed = Counters.CallsServed,
        LibraryCallsStarted = context.Calls.LibraryCalls,
        LibraryCallsServed = context.Arrivals.LibraryCalls,
        ProbesSent = Counters.ProbesSent,
        ProbesFailed = Counters.ProbesFailed,
        InputsQueued = _runtime.QueuedInputs,
        HandlersRunning = context.Dispatcher.Running,
        HandlersQueued = context.Dispatcher.Waiting,
        HeapUsedBytes = heapUsed,
        HeapTotalBytes = heapTotal,
    };
}
