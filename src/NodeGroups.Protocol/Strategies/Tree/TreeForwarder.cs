using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// The logic that the strategies Tree and Auto share. It forwards rumors along a computed tree, and requests announced
/// rumors that the tree does not deliver in time.
/// </summary>
internal sealed class TreeForwarder(TreeOptions options)
{
    private readonly AnnouncementTable _announced = new(new AnnouncementWaits(
        Arrival: new LatencyMultiple(Means: 1.25, Bounds: 0.1),
        Reply: new LatencyMultiple(Means: 1, Bounds: 1),
        Jitter: 0.25,
        options.MinimumRequestDelay,
        options.MaximumRequestDelay));

    private readonly HeldAnnouncements _held = new();

    /// <inheritdoc cref="IRunAware.CountAlike"/>
    public int CountAlike(in RumorHeader first, int count, IGossipContext context)
    {
        count = TreeFirstHop.MayAcknowledge(first, context) ? 1 : StreamBlocks.CountInBlock(first, count);
        return HeldAnnouncements.CountUntilAnnouncement(first.Id, _announced.CountUntilAnnounced(first.Id, count));
    }

    /// <summary>Forwards a rumor along its tree. In a fast stream, it announces only a few of the rumors.</summary>
    public void Forward(in RumorHeader rumor, in TreeForwarding forwarding, IGossipContext context)
    {
        bool isHeld = forwarding.Announcements > 0 && !forwarding.IsLate && StreamBlocks.IsIn(forwarding.Route)
            && _held.TryHold(rumor with { Route = forwarding.Route }, context);
        TreePath.Forward(rumor, isHeld ? forwarding with { Announcements = 0 } : forwarding, context);
        TreeFirstHop.OnRumor(rumor, forwarding, context);
    }

    /// <summary>Announces the latest rumor of each fast stream.</summary>
    public void OnRound(int announcements, IGossipContext context)
    {
        foreach (RumorHeader rumor in _held.TakeAll())
        {
            TreePath.Announce(rumor, announcements, context);
        }
    }

    /// <summary>Records that a rumor has arrived, by any route.</summary>
    /// <returns>Whether it arrived late: on request, or by repair.</returns>
    public bool Complete(in RumorHeader rumor, IGossipContext context) =>
        !_announced.Complete(rumor, context) || rumor.IsRepair;

    /// <summary>Handles a message.</summary>
    /// <param name="from">The sender.</param>
    /// <param name="message">The message.</param>
    /// <param name="children">The number of children in the rumor's tree; 0 if unknown.</param>
    /// <param name="context">The group.</param>
    public void OnMessage(NodeId from, in GossipMessage message, int children, IGossipContext context)
    {
        if (message.Rumor.Origin == context.Self)
        {
            TreeFirstHop.OnMessage(from, message, context);
            return;
        }

        switch (message.Kind)
        {
            case GossipMessageKind.Payload:
                _announced.OnDuplicate(message, context);
                break;
            case GossipMessageKind.Announce:
                _announced.Add(message.Rumor, from, TreePath.HopsLeft(message, children, context), context);
                break;
            case GossipMessageKind.Timer when _announced.TryChoose(message.Rumor, context, out NodeId announcer):
                context.Send(announcer, GossipMessage.Request(message.Rumor));
                break;
        }
    }
}
