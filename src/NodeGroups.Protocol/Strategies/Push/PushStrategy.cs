using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>The gossip strategy in which each node sends a new rumor once to random members (infect-and-die).</summary>
/// <remarks>
/// A node reuses the selected members for 10 ms, so that the frames of a stream can be batched on a few connections.
/// Nodes select independently, so a rumor reaches as many members as with a new selection for each rumor.
/// </remarks>
internal sealed class PushStrategy(Fanout? fanout) : IRunAware
{
    private static readonly TimeSpan s_reuseDuration = TimeSpan.FromMilliseconds(10);
    private readonly PeerSampleBuffer _peers = new();
    private MonotonicTime _drawn;
    private int _count = -1;

    public int CountAlike(in RumorHeader first, int count, IGossipContext context) => count;

    public void OnRumor(in RumorHeader rumor, IGossipContext context)
    {
        if (rumor.IsRepair)
        {
            return;
        }

        int count = EffectiveFanout.PeersOf(fanout, context);
        if (count != _count || context.Now - _drawn >= s_reuseDuration)
        {
            _peers.Draw(count, context);
            (_count, _drawn) = (count, context.Now);
        }

        GossipMessage payload = GossipMessage.Payload(rumor.Id);
        foreach (NodeId peer in _peers.Latest)
        {
            context.Send(peer, payload);
        }
    }

    public void OnViewChanged(GroupViewChange change, IGossipContext context) => _count = -1;
}
