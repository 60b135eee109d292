namespace NodeGroups.Protocol.Tests.Support;

/// <summary>Notes down what a machine asks for.</summary>
internal sealed class RecordingEffects : IEffects
{
    public List<(Peer To, ProtocolMessage Message)> Sent { get; } = [];

    public List<GroupViewChange> Views { get; } = [];

    public List<ProtocolNotice> Notices { get; } = [];

    public List<(Peer Caller, CallRequest Request)> Invoked { get; } = [];

    public List<(Peer Caller, ulong CallId)> CancelledInvocations { get; } = [];

    public List<CompletedCall> Completed { get; } = [];

    /// <summary>Gets the tokens of the completed calls whose handler has certainly not run.</summary>
    public List<long> Undelivered { get; } = [];

    public int JoinedCount { get; private set; }

    /// <summary>The latest reported view of all members when joining ended.</summary>
    public GroupView? AllWhenJoined { get; private set; }

    public int LeaveCount { get; private set; }

    public void Send(in Peer to, ProtocolMessage message) => Sent.Add((to, message));

    public void ViewChanged(GroupViewChange change) => Views.Add(change);

    public void Joined()
    {
        JoinedCount++;
        AllWhenJoined = Views.LastOrDefault(change => change.Group == GroupName.All)?.Current;
    }

    public void LeaveCompleted() => LeaveCount++;

    public void DeliverRumor(RumorMessage rumor)
    {
    }

    public void ReportLoss(RumorId first, long count)
    {
    }

    public void WarnOfHistory(GroupName group)
    {
    }

    public void WarnOfOwnHold(GroupName group)
    {
    }

    public void WarnOfSmallHeap()
    {
    }

    public void FailPublication(long token, OutOfMemoryException cause) => throw cause;

    public void Published(long token, RumorId rumor)
    {
    }

    public void TransferChanged(TransferProgress progress)
    {
    }

    public void Invoke(in Peer caller, CallRequest request) => Invoked.Add((caller, request));

    public void CancelInvocation(in Peer caller, ulong callId) => CancelledInvocations.Add((caller, callId));

    public void CallCompleted(long token, CallResult result, string errorText, ReadOnlyMemory<byte> payload) =>
        Completed.Add(new CompletedCall(token, result, errorText, payload));

    public void CallUndelivered(long token, string errorText)
    {
        Undelivered.Add(token);
        CallCompleted(token, CallResult.Unreachable, errorText, default);
    }

    public void ProbeAnswered(NodeId member, TimeSpan roundTrip)
    {
    }

    public void Notify(ProtocolNotice notice) => Notices.Add(notice);
}
