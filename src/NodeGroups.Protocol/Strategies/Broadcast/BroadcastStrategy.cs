namespace NodeGroups.Gossip;

/// <summary>
/// The gossip strategy in which the origin sends the payload to every member, and no member forwards it.
/// </summary>
internal sealed class BroadcastStrategy : IRunAware
{
    public int CountAlike(in RumorHeader first, int count, IGossipContext context) => count;

    public void OnRumor(in RumorHeader rumor, IGossipContext context)
    {
        if (rumor.From == context.Self)
        {
            RingSuccessors.SendToAll(GossipMessage.Payload(rumor.Id), context);
        }
    }
}
