using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// Sends the chunks of large payloads to the group members that request them, immediately or as soon as the chunks
/// arrive at this node.
/// </summary>
internal sealed class ChunkServer(ITransferGroup group, NodeCounters counters, IEffects effects)
{
    private const int EarlyPullLimit = 1024;
    private readonly List<(NodeId From, GossipChunkPull Pull)> _earlyPulls = [];

    /// <summary>Receives a member's request for chunks of a payload, which may be unknown here.</summary>
    public void Receive(in Peer from, GossipChunkPull pull, Transfer? transfer, MonotonicTime now)
    {
        if (transfer is { IsAdmitted: true })
        {
            Serve(transfer, from.Id, pull, now);
        }
        else if (pull.IsForArrivingChunks
            && (transfer is not null || group.TryExpect(from.Id, pull.Origin, pull.Sequence, now)))
        {
            if (_earlyPulls.Count >= EarlyPullLimit)
            {
                _earlyPulls.Clear();
            }

            _earlyPulls.Add((from.Id, pull));
        }
        else if (!pull.IsClaim)
        {
            SendDigest(from, pull, []);
        }
    }

    /// <summary>
    /// Sends the requested chunks that this node has. If the requester waits, the other chunks follow when they arrive.
    /// </summary>
    private void Serve(Transfer transfer, NodeId to, GossipChunkPull pull, MonotonicTime now)
    {
        GossipMembers members = group.Members;
        int index = members.IndexOf(to);
        if (index < 0)
        {
            return;
        }

        transfer.LastPull = now;
        if (pull.IsForHeldChunks)
        {
            SendDigest(members[index], pull, transfer.Offers.ToWords(to, members, now));
        }

        foreach (int chunk in pull.Chunks)
        {
            if (chunk >= transfer.Description.ChunkCount)
            {
                counters.MessagesDropped += pull.IsListingQuery(chunk, transfer.Description.ChunkCount) ? 0 : 1;
            }
            else if (pull.IsForArrivingChunks
                ? transfer.Chunks.Held.Has(chunk) : transfer.Offers.Includes(chunk, to, members, now))
            {
                Send(transfer, chunk, to, now);
            }
            else if (pull.IsForArrivingChunks && !transfer.Offers.TryWait(to, chunk))
            {
                counters.MessagesDropped++;
            }
        }
    }

    /// <summary>Sends a chunk that has arrived to the members that wait for it.</summary>
    public void Forward(Transfer transfer, int chunk, MonotonicTime now)
    {
        foreach (NodeId member in transfer.Offers.TakeWaiters(chunk))
        {
            Send(transfer, chunk, member, now);
        }
    }

    /// <summary>
    /// Serves the requests that arrived before the payload was announced, or before memory was reserved for it.
    /// </summary>
    public void ServeEarlyPulls(Transfer transfer, MonotonicTime now)
    {
        foreach ((NodeId from, GossipChunkPull pull) in _earlyPulls.FindAll(early => IsFor(early.Pull, transfer)))
        {
            Serve(transfer, from, pull, now);
        }

        ForgetEarlyPulls(transfer);
    }

    /// <summary>Forgets the requests that wait for a payload.</summary>
    public void ForgetEarlyPulls(Transfer transfer) => _earlyPulls.RemoveAll(early => IsFor(early.Pull, transfer));

    public void Clear() => _earlyPulls.Clear();

    private static bool IsFor(GossipChunkPull pull, Transfer transfer) => (pull.Origin, pull.Sequence) == transfer.Key;

    private void SendDigest(in Peer to, GossipChunkPull pull, ulong[] chunks)
    {
        counters.GossipControlsSent++;
        effects.Send(to, new GossipChunkDigest(group.Name, pull.Origin, pull.Sequence, chunks));
    }

    private void Send(Transfer transfer, int chunk, NodeId to, MonotonicTime now)
    {
        int index = group.Members.IndexOf(to);
        if (index < 0 || !transfer.Offers.TrySend(to, chunk, now))
        {
            counters.MessagesDropped++;
            return;
        }

        ReadOnlyMemory<byte> bytes = transfer.Chunks[chunk];
        (NodeId origin, ulong sequence) = transfer.Key;
        counters.ChunksSent++;
        counters.ChunkBytesSent += bytes.Length;
        effects.Send(group.Members[index], new GossipChunk(group.Name, origin, sequence, chunk, bytes));
        if (transfer.Offers.Sent?.TryAdd(chunk) == true)
        {
            transfer.LastProgress = now;
            transfer.Report(transfer.IsSeeded ? TransferState.Completed : TransferState.Running, effects);
        }
    }
}
