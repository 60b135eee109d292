using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>What every part of one group works with: its members, its rumors and its effects.</summary>
internal sealed class GroupScope
{
    public GroupScope(GroupName name, ulong published, GossipNode node)
    {
        Node = node;
        Settings = node.Settings.Gossip;
        Counters = node.Counters;
        Delays = new GossipDelays(Settings, Counters.Network.Latency);
        Peers = new GroupPeers(name, node.Settings.Id);
        Effects = new GroupEffects(Peers, Settings, Counters, node.Effects, node.Outbox);
        Store = new RumorStore(Settings, Peers, node.IsClusterMember) { Published = published };
    }

    public GossipNode Node { get; }

    public GossipSettings Settings { get; }

    public NodeCounters Counters { get; }

    public GossipDelays Delays { get; }

    public GroupPeers Peers { get; }

    public GroupEffects Effects { get; }

    public RumorStore Store { get; }

    /// <summary>Returns how much waits for a member. A suspected one may never take it, so its queue has to be seen to
    /// drain. But that is enough, because probes are late on a full link.</summary>
    public QueueFill ReadQueue(int member)
    {
        if (member == Peers.Members.SelfIndex || Node.Settings.ReadQueue is not { } read)
        {
            return default;
        }

        QueueFill fill = read(Peers.Members[member].Address);
        return fill.IsSteady || !Peers.Members.IsSuspected(member) ? fill : default;
    }
}
