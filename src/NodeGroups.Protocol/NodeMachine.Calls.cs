namespace NodeGroups.Protocol;

/// <content>Calls without command objects, for a shell with many of them.</content>
public sealed partial class NodeMachine
{
    /// <summary>Starts a call like <see cref="StartCall"/>.</summary>
    /// <param name="token">Identifies the call in <see cref="IEffects.CallCompleted"/>. Unique among the running
    /// calls.</param>
    /// <param name="target">The node, which may be this one.</param>
    /// <param name="request">The call. Its payload must not change afterwards.</param>
    /// <param name="now">The present time.</param>
    /// <param name="effects">Receives the effects.</param>
    /// <exception cref="InvalidOperationException">The machine has not started, or an effect called back.</exception>
    public void Call(long token, in Peer target, in RequestContent request, MonotonicTime now, IEffects effects)
    {
        using MachineEffects.Input input = Open(effects);
        Enter(now);
        Start(token, target, request, now);
        SettleBriefly(now);
    }

    /// <summary>Passes the result of a handler to its caller like <see cref="CompleteInvocation"/>.</summary>
    /// <param name="caller">The caller.</param>
    /// <param name="callId">The request's number.</param>
    /// <param name="reply">The result.</param>
    /// <param name="now">The present time.</param>
    /// <param name="effects">Receives the effects.</param>
    /// <exception cref="InvalidOperationException">The machine has not started, or an effect called back.</exception>
    public void Reply(in Peer caller, ulong callId, in ReplyContent reply, MonotonicTime now, IEffects effects)
    {
        using MachineEffects.Input input = Open(effects);
        Enter(now);
        _gossip.Outbox.Flush();
        _calls.Complete(caller, callId, reply);
        SettleBriefly(now);
    }

    /// <summary>Ends an input that changed neither members nor groups.</summary>
    private void SettleBriefly(MonotonicTime now)
    {
        if (_nextBesidesCalls <= now)
        {
            Settle(now);
        }
        else
        {
            NextDeadline = MonotonicTime.Min(_nextBesidesCalls, _calls.NextDeadline);
        }
    }

    private void Start(long token, in Peer target, in RequestContent request, MonotonicTime now)
    {
        if (_left)
        {
            _effects.CallCompleted(token, CallResult.Unreachable, "This node has left the cluster.", default);
        }
        else if (_membership.Table.Find(target.Id) is { IsPresent: false } gone && !_membership.IsFinishing(gone))
        {
            _effects.CallCompleted(token, CallResult.Unreachable, $"The member is {gone.Status} here.", default);
        }
        else
        {
            // A call or reply does not overtake what was published before it.
            _gossip.Outbox.Flush();
            _calls.Start(token, target, request, now);
        }
    }
}
