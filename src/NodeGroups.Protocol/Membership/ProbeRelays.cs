namespace NodeGroups.Protocol.Membership;

/// <summary>Tracks the pings that this node sends on request: as a helper in another node's indirect probe, or to check
/// a direct link for its own gossip. A timeout is reported to the requester, and raises no suspicion here.</summary>
internal sealed class ProbeRelays
{
    private const int Limit = 1024;

    /// <summary>The sequence number of link checks, which is far from those of probes and discovery.</summary>
    private const uint LinkSequence = 1u << 31;

    private readonly List<Relay> _relays = [];

    public bool IsFull => _relays.Count >= Limit;

    /// <summary>When <see cref="Advance"/> has work next.</summary>
    public MonotonicTime NextDeadline
    {
        get
        {
            MonotonicTime next = MonotonicTime.Never;
            foreach (Relay relay in _relays)
            {
                next = MonotonicTime.Min(next, relay.Deadline);
            }

            return next;
        }
    }

    /// <summary>Pings a member for another node.</summary>
    /// <param name="requester">The other node.</param>
    /// <param name="requestSequence">The sequence of its request.</param>
    /// <param name="target">The member.</param>
    /// <param name="sequence">This node's own sequence.</param>
    /// <param name="timeout">How long to wait before the requester gets a nack.</param>
    /// <param name="context">Where the ping goes.</param>
    public void Start(
        in Peer requester,
        uint requestSequence,
        Member target,
        uint sequence,
        TimeSpan timeout,
        IProbeContext context)
    {
        _relays.Add(new Relay(sequence, requester, requestSequence, target.Id, context.Now, timeout));
        context.Send(target.ToPeer(), new Ping(sequence, context.Piggyback(target.Id)));
    }

    /// <summary>Pings a member for this node's gossip. The link may be broken, so the ping carries no updates.</summary>
    public void StartForLink(Member target, TimeSpan timeout, IProbeContext context)
    {
        _relays.Add(new Relay(LinkSequence, Requester: default, RequestSequence: 0, target.Id, context.Now, timeout));
        context.Send(target.ToPeer(), new Ping(LinkSequence, []));
    }

    /// <summary>Reports to the requesters which members did not answer in time.</summary>
    public void Advance(IProbeContext context)
    {
        foreach (Relay relay in _relays.FindAll(relay => relay.Deadline <= context.Now))
        {
            if (context.Lag.Explains(context.Now - relay.Started))
            {
                // The answer may be waiting in this process.
                relay.Deadline = context.Now + relay.Timeout;
            }
            else
            {
                Fail(relay, isRefused: false, context);
            }
        }
    }

    /// <summary>Forwards an answer to the requester. A link check needs no report, because gossip sees every
    /// answer.</summary>
    public void Receive(NodeId target, Ack message, IProbeContext context)
    {
        if (_relays.Find(one => one.Sequence == message.Sequence && one.Target == target) is not { } relay)
        {
            return;
        }

        _relays.Remove(relay);
        if (!relay.IsForLink)
        {
            context.Send(relay.Requester, new Ack(relay.RequestSequence, context.Piggyback(NodeId.None)));
        }
    }

    /// <summary>Handles a transport signal about a member. A refused connection is reported to the requesters, and any
    /// other signal repeats the ping once.</summary>
    /// <returns>Whether there was a ping to this member.</returns>
    public bool OnSignal(Member member, bool isRefused, IProbeContext context)
    {
        Relay[] relays = [.. _relays.Where(relay => relay.Target == member.Id && !relay.IsForLink)];
        foreach (Relay relay in relays)
        {
            if (isRefused)
            {
                Fail(relay, isRefused: true, context);
            }
            else if (!relay.IsRepeated)
            {
                relay.IsRepeated = true;
                context.Send(member.ToPeer(), new Ping(relay.Sequence, context.Piggyback(member.Id)));
            }
        }

        return relays.Length > 0;
    }

    /// <summary>Drops the pings for other nodes to a member that is gone. Link checks stay, because gossip needs their
    /// result.</summary>
    public void Forget(NodeId target) => _relays.RemoveAll(relay => relay.Target == target && !relay.IsForLink);

    /// <summary>Drops all pings for other nodes.</summary>
    public void Clear() => _relays.RemoveAll(static relay => !relay.IsForLink);

    private void Fail(Relay relay, bool isRefused, IProbeContext context)
    {
        _relays.Remove(relay);
        if (relay.IsForLink)
        {
            context.OnLinkSilent(relay.Target);
        }
        else
        {
            context.Send(relay.Requester, new Nack(relay.RequestSequence, isRefused, context.Piggyback(NodeId.None)));
        }
    }

    private sealed record Relay(
        uint Sequence, Peer Requester, uint RequestSequence, NodeId Target, MonotonicTime Started, TimeSpan Timeout)
    {
        public MonotonicTime Deadline { get; set; } = Started + Timeout;

        public bool IsRepeated { get; set; }

        public bool IsForLink => Requester == default;
    }
}
