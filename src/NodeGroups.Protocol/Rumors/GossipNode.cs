using NodeGroups.Protocol;
using NodeGroups.Protocol.Membership;

namespace NodeGroups.Gossip;

/// <summary>What all groups of a node share.</summary>
internal sealed record GossipNode(
    MachineSettings Settings,
    NodeCounters Counters,
    IEffects Effects,
    Predicate<NodeId> IsClusterMember,
    ConnectedPeers Connected)
{
    /// <summary>Gets the test for a member of the cluster that has neither left nor died.</summary>
    public Predicate<NodeId> IsPresent { get; init; } = IsClusterMember;

    /// <summary>Gets the test whether this node is late itself, so that the silence of others is no evidence.</summary>
    public Func<bool> IsLate { get; init; } = static () => false;

    /// <summary>Gets the test for a member that is among the <see cref="SlowMembers"/>, or suspected.</summary>
    public Predicate<NodeId> IsSlow { get; init; } = static _ => false;

    /// <summary>Gets what this node has published in all groups.</summary>
    public PublishedBytes Published { get; } = new();

    /// <summary>Gets the origins whose copies wait in long queues.</summary>
    public QueuedStreams Queued { get; } = new();

    /// <summary>Gets the messages that have gathered.</summary>
    public Outbox Outbox { get; } = new(Settings.RunBytes, Effects);

    /// <summary>Gets the memory for large payloads.</summary>
    public TransferBudget TransferBudget { get; } = new(Settings.Gossip.Large.BytesLimit, Counters);
}
