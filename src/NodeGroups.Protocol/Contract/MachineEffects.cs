namespace NodeGroups.Protocol;

/// <summary>Forwards the outputs (effects) of a <see cref="NodeMachine"/> to the <see cref="IEffects"/> that came with
/// the current input. It also counts sent messages, drops them once this node has left, and throws if an effect calls
/// back into the machine.</summary>
internal sealed class MachineEffects(NodeCounters counters) : IEffects
{
    private IEffects? _shell;

    /// <summary>Whether the node has left and sends no more messages.</summary>
    public bool IsSilent { get; set; }

    /// <summary>Starts an input, which ends when the result is disposed.</summary>
    /// <exception cref="InvalidOperationException">Another input is being handled: an effect called back.</exception>
    public Input Open(IEffects shell)
    {
        ArgumentNullException.ThrowIfNull(shell, "effects");
        if (_shell is not null)
        {
            throw new InvalidOperationException("An IEffects method must not call back into the NodeMachine.");
        }

        _shell = shell;
        return new Input(this);
    }

    public void Send(in Peer to, ProtocolMessage message)
    {
        if (CountSent())
        {
            _shell!.Send(to, message);
        }
    }

    public void SendRequest(in Peer to, ulong callId, in RequestContent request)
    {
        if (CountSent())
        {
            _shell!.SendRequest(to, callId, request);
        }
    }

    public void SendReply(in Peer to, ulong callId, in RawReply reply)
    {
        if (CountSent())
        {
            _shell!.SendReply(to, callId, reply);
        }
    }

    public void ViewChanged(GroupViewChange change) => _shell!.ViewChanged(change);

    public void Joined() => _shell!.Joined();

    public void LeaveCompleted() => _shell!.LeaveCompleted();

    public void DeliverRumor(RumorMessage rumor) => _shell!.DeliverRumor(rumor);

    public void DeliverRun(RumorRun run) => _shell!.DeliverRun(run);

    public void ReportLoss(RumorId first, long count) => _shell!.ReportLoss(first, count);

    public void WarnOfHistory(GroupName group) => _shell!.WarnOfHistory(group);

    public void WarnOfOwnHold(GroupName group) => _shell!.WarnOfOwnHold(group);

    public void WarnOfSmallHeap() => _shell!.WarnOfSmallHeap();

    public void Published(long token, RumorId rumor) => _shell!.Published(token, rumor);

    public void FailPublication(long token, OutOfMemoryException cause) => _shell!.FailPublication(token, cause);

    public void TransferChanged(TransferProgress progress) => _shell!.TransferChanged(progress);

    public void Invoke(in Peer caller, CallRequest request) => _shell!.Invoke(caller, request);

    public void CancelInvocation(in Peer caller, ulong callId) => _shell!.CancelInvocation(caller, callId);

    public void CallCompleted(long token, CallResult result, string errorText, ReadOnlyMemory<byte> payload) =>
        _shell!.CallCompleted(token, result, errorText, payload);

    public void CallUndelivered(long token, string errorText) => _shell!.CallUndelivered(token, errorText);

    public void ProbeAnswered(NodeId member, TimeSpan roundTrip) => _shell!.ProbeAnswered(member, roundTrip);

    public void Notify(ProtocolNotice notice) => _shell!.Notify(notice);

    private bool CountSent()
    {
        counters.MessagesSent += IsSilent ? 0 : 1;
        return !IsSilent;
    }

    /// <summary>The scope of one input to the machine. Disposing it ends the input.</summary>
    public readonly ref struct Input(MachineEffects effects)
    {
        public void Dispose() => effects._shell = null;
    }
}
