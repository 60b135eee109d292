using System.Buffers;
using NodeGroups.Protocol;

namespace NodeGroups.Experiments;

/// <summary>The protocol of one node in virtual time, among members that are only records.</summary>
/// <remarks>Whole simulated nodes need memory for every pair, 40 GB for 10,000. Here the others only hand out their
/// table and answer probes. Each also probes in return, as neighbours do.</remarks>
internal sealed class LoneNodeModel : IEffects
{
    private static readonly TimeSpan s_phase = TimeSpan.FromMinutes(2);

    private readonly Member[] _others;
    private readonly Queue<(Peer From, ProtocolMessage Message)> _arriving = [];
    private readonly HashSet<NodeId> _contacted = [];
    private readonly ArrayBufferWriter<byte> _frame = new(1 << 16);
    private MonotonicTime _now;
    private long _bytesSent;

    private LoneNodeModel(int members, DeterministicRandom random) =>
        _others = [.. Enumerable.Range(1, members - 1).Select(index => new Member(
            NodeId.Create(random), $"n{index}", NodeAddress.Loopback(index + 1), MemberStatus.Alive, 0, []))];

    /// <summary>Lets a node join a cluster and settle, and then measures it.</summary>
    public static NodeCost Measure(int members)
    {
        DeterministicRandom random = new(1);
        LoneNodeModel model = new(members, random);
        long heapBefore = GC.GetTotalMemory(forceFullCollection: true);
        NodeMachine node = new(new MachineSettings
        {
            Id = NodeId.Create(random),
            Name = "n0",
            Address = NodeAddress.Loopback(1),
            RandomSeed = 1,
            Seeds = [model._others[0].Address],
        });
        node.Start(model._now, model);
        model.Run(node);
        model._contacted.Clear();
        model._bytesSent = 0;
        model.Run(node);
        long heap = GC.GetTotalMemory(forceFullCollection: true) - heapBefore;
        return node.FindView(GroupName.All)?.Members.Count == members
            ? new NodeCost(members, model._contacted.Count, model._bytesSent / s_phase.TotalSeconds, heap / 1024.0)
            : throw new InvalidOperationException($"The node of the model does not see all {members} members.");
    }

    public void Send(in Peer to, ProtocolMessage message)
    {
        Peer peer = to.Id.IsNone ? _others[0].ToPeer() : to;
        _contacted.Add(peer.Id);
        _bytesSent += Encode(message).Length;
        if (message is Ping ping)
        {
            _arriving.Enqueue((peer, new Ack(ping.Sequence, [])));
            _arriving.Enqueue((peer, new Ping(ping.Sequence, [])));
        }
        else if (message is Sync { IsRequest: true, IsLast: true })
        {
            foreach (Member[] part in _others.Chunk(ProtocolLimits.MembersPerMessage))
            {
                _arriving.Enqueue((peer, new Sync(IsRequest: false, IsLast: part[^1] == _others[^1], part)));
            }
        }
    }

    public void ViewChanged(GroupViewChange change) { }

    public void Joined() { }

    public void LeaveCompleted() { }

    public void DeliverRumor(RumorMessage rumor) { }

    public void ReportLoss(RumorId first, long count) { }

    public void WarnOfHistory(GroupName group) { }

    public void WarnOfOwnHold(GroupName group) { }

    public void WarnOfSmallHeap() { }

    public void FailPublication(long token, OutOfMemoryException cause) => throw cause;

    public void CallUndelivered(long token, string errorText) { }

    public void Published(long token, RumorId rumor) { }

    public void TransferChanged(TransferProgress progress) { }

    public void Invoke(in Peer caller, CallRequest request) { }

    public void CancelInvocation(in Peer caller, ulong callId) { }

    public void CallCompleted(long token, CallResult result, string errorText, ReadOnlyMemory<byte> payload) { }

    public void ProbeAnswered(NodeId member, TimeSpan roundTrip) { }

    public void Notify(ProtocolNotice notice) { }

    private void Run(NodeMachine node)
    {
        MonotonicTime end = _now + s_phase;
        while (_now < end)
        {
            while (_arriving.TryDequeue(out (Peer From, ProtocolMessage Message) next))
            {
                // The node gets records of its own, so that they count as its memory.
                _ = MessageCodec.Decode(Encode(next.Message), out _, out ProtocolMessage? copy);
                node.Receive(next.From, copy!, _now, this);
            }

            _now = MonotonicTime.Max(_now, MonotonicTime.Min(node.NextDeadline, end));
            node.Advance(_now, this);
        }
    }

    private ReadOnlyMemory<byte> Encode(ProtocolMessage message)
    {
        _frame.ResetWrittenCount();
        MessageCodec.Encode(NodeId.None, message, _frame);
        return _frame.WrittenMemory;
    }
}
