using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Tells the origin of a large payload which members have all of it, so that it can use the memory for the
/// next one, or leave, without waiting for a timer.</summary>
/// <remarks>The receipt is a request that waits for no chunk, which released nodes ignore. They send none, so beside
/// them, as after a lost receipt, the origin waits until nobody has asked for a while.</remarks>
internal sealed class PayloadReceipts(ITransferGroup group, NodeCounters counters, IEffects effects)
{
    /// <summary>Returns whether a request is a receipt.</summary>
    public static bool IsReceipt(GossipChunkPull pull) => pull is { Waits: true, Chunks.Count: 0 };

    /// <summary>Tells the origin that a payload is complete here.</summary>
    public void Send(Transfer transfer)
    {
        GossipMembers members = group.Members;
        (NodeId origin, ulong sequence) = transfer.Key;
        Peer to = members.IndexOf(origin) is >= 0 and int index ? members[index] : transfer.Announcer;
        if (!GroupSize.HasReceiptsOfNeighboursOnly(members.Count) && to.Id == origin)
        {
            counters.GossipControlsSent++;
            effects.Send(to, new GossipChunkPull(group.Name, origin, sequence, Waits: true, []));
        }
    }

    /// <summary>Records a member's receipt for a payload, which may be gone.</summary>
    public void Receive(NodeId from, Transfer? transfer)
    {
        if (transfer is { IsOwn: true } && group.Members.IndexOf(from) >= 0)
        {
            (transfer.ConfirmedBy ??= []).Add(from);
        }
    }

    /// <summary>Returns whether all members have confirmed an own payload.</summary>
    /// <param name="transfer">The payload.</param>
    /// <param name="excusesSilent">Whether to pass over the members that its origin has left behind.</param>
    public bool AreComplete(Transfer transfer, bool excusesSilent)
    {
        if (transfer.ConfirmedBy is not { } confirming)
        {
            return false;
        }

        GossipMembers members = group.Members;
        for (int member = 0; member < members.Count; member++)
        {
            bool isExcused = member == members.SelfIndex
                || (excusesSilent && members.StreamOf(member) is { HasAnswered: true, IsLeftBehind: true });
            if (!isExcused && !confirming.Contains(members[member].Id))
            {
                return false;
            }
        }

        return true;
    }
}
