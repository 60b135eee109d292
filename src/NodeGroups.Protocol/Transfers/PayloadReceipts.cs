using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Tells the origin of a large payload which members have all of it, so that it can use the memory for the
/// next one, or leave, without waiting for a timer.</summary>
/// <remarks>The receipt is a request that waits for no chunk, which released nodes ignore. They send none, so beside
/// them, as after a lost receipt, the origin waits until nobody has asked for a while.</remarks>
internal sealed class PayloadReceipts(ITransferGroup group, PayloadWindow window, NodeCounters counters, IEffects effects)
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
    public void Receive(NodeId from, Transfer? transfer, MonotonicTime now)
    {
        if (transfer is { IsOwn: true } && group.Members.IndexOf(from) is >= 0 and int member)
        {
            (transfer.ConfirmedBy ??= []).Add(from);
            group.Members.StreamOf(member).OwesPayloadReceipt = false;
            window.OnReceipt(from, now);
        }
    }

    /// <summary>Returns whether at least so many members still fetch an own payload, or all if there are fewer.</summary>
    public bool AreOpen(int count, Transfer transfer, bool excusesStalled, MonotonicTime now)
    {
        double weight = (double)transfer.Description.TotalBytes / MemberWindow.LargePayloadBytes;
        GossipMembers members = group.Members;
        int open = 0;
        for (int member = 0; member < members.Count; member++)
        {
            if (IsOpen(member, transfer, now) && !(excusesStalled && members.StreamOf(member).Window?.IsExcused(now, weight) == true))
            {
                open++;
            }
        }

        return open >= Math.Clamp(members.PeerCount, 1, count);
    }

    /// <summary>Returns whether a member still fetches an own payload.</summary>
    public bool IsOpen(int member, Transfer transfer, MonotonicTime now)
    {
        GossipMembers members = group.Members;
        ref StreamPeer peer = ref members.StreamOf(member);
        if (member == members.SelfIndex || peer.OwesPayloadReceipt || transfer.ConfirmedBy?.Contains(members[member].Id) == true)
        {
            return false;
        }

        peer.OwesPayloadReceipt = now >= transfer.NeededUntil && !window.IsFetching(members[member].Id, transfer, now);
        return !peer.OwesPayloadReceipt;
    }

    /// <summary>Returns whether an own payload is meant for a node that is still a member, and has not confirmed it.</summary>
    public bool IsOwed(Transfer transfer) => transfer.PublishedTo is { } view
        && view.Members.Any(member => member.Id != transfer.Rumor.Origin && transfer.ConfirmedBy?.Contains(member.Id) != true
            && group.View.Contains(member.Id));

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
