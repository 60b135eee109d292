using NodeGroups.Protocol;
using NodeGroups.Transport;

namespace NodeGroups.Runtime;

/// <summary>Carries out the actions that the protocol's state machine requests, such as sending a frame, delivering a
/// message or starting a handler. It never waits, and leaves handlers and subscribers to run outside the node's
/// loop.</summary>
internal sealed class RuntimeEffects(
    NodeRuntime runtime,
    IInspectableTransport transport,
    GroupStates groups,
    SubscriptionTable subscriptions,
    HandlerDispatcher dispatcher,
    RecentCallers recentCallers,
    PendingCalls calls,
    NoticeLog notices) : IEffects
{
    private static readonly RawReply s_stopped =
        new(CallResult.Cancelled, "The node stopped before the call completed.", default);

    private static readonly RawReply s_failed =
        new(CallResult.Unreachable, "This node failed to send the call.", default);

    private readonly DeadMembers _dead = new();
    private bool _hasHadTransfer;
    private bool _isLossWarningDue;

    /// <summary>Publishes the initial views after the state machine has started.</summary>
    public void OnStarted()
    {
        groups.Sync(GroupName.All, runtime.Machine);
        groups.Sync(GroupName.Local, runtime.Machine);
    }

    /// <summary>Publishes the view that a command may have changed.</summary>
    public void OnExecuted(NodeCommand command) => groups.Sync(command, runtime.Machine);

    /// <summary>Records that an exception has interrupted the machine or a delivery, which may have lost messages.
    /// It allocates nothing: <see cref="EndBatch"/> warns the subscriptions.</summary>
    public void OnInterrupted() => _isLossWarningDue = true;

    /// <summary>Schedules the handlers and call continuations that this batch has queued, and warns subscriptions of an
    /// interruption. If the warning fails, the next batch repeats it.</summary>
    public void EndBatch()
    {
        calls.EndHeld();
        dispatcher.StartHeld();
        if (_isLossWarningDue)
        {
            subscriptions.WarnOfFailure();
            _isLossWarningDue = false;
        }
    }

    /// <summary>Ends a call that was posted while the node closed.</summary>
    public void Refuse(CallWaiter call) => calls.End(call.Token, s_stopped);

    /// <summary>Ends a call for which the state machine has thrown an exception.</summary>
    public void Fail(CallWaiter call) => calls.End(call.Token, s_failed);

    /// <summary>Ends all calls, handlers, subscriptions and watchers after the loop has stopped.</summary>
    public void Close()
    {
        calls.EndAll(s_stopped);
        notices.Flush();
        dispatcher.CancelAll();
        subscriptions.End();
        groups.End();
    }

    public void Send(in Peer to, ProtocolMessage message) => runtime.Sender.Send(to, message);

    public void SendRequest(in Peer to, ulong callId, in RequestContent request) =>
        runtime.Sender.Send(to, callId, request);

    public void SendReply(in Peer to, ulong callId, in RawReply reply) => runtime.Sender.Send(to, callId, reply);

    public void ViewChanged(GroupViewChange change)
    {
        if (change.Group == GroupName.All)
        {
            foreach (Member member in change.Failed)
            {
                transport.Abandon(member);
            }
        }

        List<Member> returned = _dead.Record(change, runtime.Machine.Settings.Id);
        groups.Publish(change, returned, runtime.Machine);

        // The loss cannot be counted: nobody knows what a member published just before it failed or during a partition.
        if (returned.Count > 0 || change.Failed.Count > 0)
        {
            subscriptions.WarnOfLoss(change.Group);
        }
    }

    public void Joined() => runtime.Joined.TrySetResult();

    public void LeaveCompleted() => runtime.LeaveCompleted.TrySetResult();

    public void DeliverRumor(RumorMessage rumor)
    {
        try
        {
            if (rumor.Kind == RumorKind.Message)
            {
                subscriptions.Deliver(rumor);
                return;
            }

            NodeAddress origin = groups.Running.View.Find(rumor.Origin)?.Address ?? default;
            dispatcher.Invoke(rumor, origin);
        }
        catch (Exception exception)
        {
            OnDeliveryFailed(rumor.Kind, count: 1, exception);
        }
    }

    public void DeliverRun(RumorRun run)
    {
        try
        {
            if (run.First.Kind == RumorKind.Message)
            {
                subscriptions.Deliver(run);
            }
            else
            {
                Array.ForEach(run.ToMessages(), DeliverRumor);
            }
        }
        catch (Exception exception)
        {
            OnDeliveryFailed(run.First.Kind, run.Count, exception);
        }
    }

    public void ReportLoss(RumorId first, long count) => subscriptions.ReportLoss(first, count);

    public void WarnOfHistory(GroupName group) => subscriptions.WarnSubscribers(group);

    public void WarnOfOwnHold(GroupName group) => subscriptions.WarnOfOwnHold(group);

    public void WarnOfSmallHeap() => runtime.Heap.OnExceeded();

    public void Published(long token, RumorId rumor) => runtime.OnPublished(token, rumor);

    public void FailPublication(long token, OutOfMemoryException cause)
    {
        runtime.OnInterrupted(cause);
        runtime.FailPublication(token, cause);
    }

    public void TransferChanged(TransferProgress progress)
    {
        groups.GetOrAdd(progress.Rumor.Group).Transfers.Publish(progress);

        // This is checked at the first transfer, because the limit does no harm without large messages.
        if (!_hasHadTransfer)
        {
            _hasHadTransfer = true;
            MachineSettings settings = runtime.Machine.Settings;
            notices.CheckLargeLimit(settings.LargeBudget ?? settings.Gossip.Large.BytesLimit, runtime.Platform.HeapLimit);
        }
    }

    public void Invoke(in Peer caller, CallRequest request)
    {
        recentCallers.Record(caller, request.Method);
        dispatcher.Invoke(caller, request);
    }

    public void CancelInvocation(in Peer caller, ulong callId) => dispatcher.Cancel((caller.Id, callId));

    public void CallCompleted(long token, CallResult result, string errorText, ReadOnlyMemory<byte> payload) =>
        calls.EndLater(token, new RawReply(result, errorText, payload));

    public void CallUndelivered(long token, string errorText) =>
        calls.EndLater(token, new RawReply(CallResult.Unreachable, errorText, default) { IsUndelivered = true });

    public void ProbeAnswered(NodeId member, TimeSpan roundTrip) =>
        RuntimeDiagnostics.ProbeAnswered(runtime.MetricTag, roundTrip);

    public void Notify(ProtocolNotice notice)
    {
        // Members that declared this node dead sent it nothing meanwhile, in any group. A suspect misses nothing.
        if (notice is { Kind: ProtocolNoticeKind.SelfRefuted, Detail: not ProtocolNotice.Suspected })
        {
            subscriptions.WarnOfLoss(group: default);
        }
        else if (notice.Kind == ProtocolNoticeKind.GroupCutOff)
        {
            subscriptions.WarnOfLoss(notice.Group);
        }

        notices.Write(notice);
    }

    /// <summary>Reports a failed delivery without throwing, so that the state machine still delivers the following
    /// rumors.</summary>
    private void OnDeliveryFailed(RumorKind kind, int count, Exception exception)
    {
        runtime.OnInterrupted(exception);
        if (kind != RumorKind.Message)
        {
            dispatcher.CountDropped(count);
        }
    }
}
