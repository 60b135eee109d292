using NodeGroups;

namespace CustomStrategySample;

/// <summary>
/// Sends each new message to the next two members on a ring, which spreads the load, and to a random one, which saves
/// time. That one is preferably in another rack, so that the message outlives this rack. Repair brings the rest.
/// </summary>
public sealed class NeighboursAndAStranger : IGossipStrategy
{
    private readonly NodeId[] _drawn = new NodeId[4];
    private GroupView? _view;

    /// <inheritdoc/>
    public void OnViewChanged(GroupViewChange change, IGossipContext context) => _view = change.Current;

    /// <inheritdoc/>
    public void OnRumor(in RumorHeader rumor, IGossipContext context)
    {
        if (rumor.IsRepair)
        {
            return;
        }

        GossipMessage payload = GossipMessage.Payload(rumor.Id);
        int place = context.RingPosition(0, context.Self);
        for (int step = 1; step <= 2 && step < context.MemberCount; step++)
        {
            context.Send(context.RingMember(0, (place + step) % context.MemberCount), payload);
        }

        int count = context.DrawPeers(_drawn);
        if (count > 0)
        {
            context.Send(ChooseStranger(_drawn.AsSpan(0, count), RackOf(context.Self)), payload);
        }
    }

    private NodeId ChooseStranger(ReadOnlySpan<NodeId> candidates, string? ownRack)
    {
        foreach (NodeId candidate in candidates)
        {
            if (RackOf(candidate) is { } rack && rack != ownRack)
            {
                return candidate;
            }
        }

        return candidates[0];
    }

    private string? RackOf(NodeId member) => _view?.Find(member)?.Tags.GetValueOrDefault("rack");
}
