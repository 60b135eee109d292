namespace NodeGroups.Gossip;

/// <summary>The origin sends the payload to every member; the others do nothing.</summary>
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
