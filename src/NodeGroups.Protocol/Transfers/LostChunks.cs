using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Notices within a few round trips that a chunk or the request for it was lost.</summary>
/// <remarks>
/// When a payload makes no progress, the peers that owe chunks of it get a query. A peer sends the requested chunks
/// that it holds before it answers a later query. So a chunk that was requested before the query, that the answer lists
/// and that is still missing was lost. A peer that is only slow, or waits for the chunk itself, sends nothing twice.
/// </remarks>
internal sealed class LostChunks(
    ITransferGroup group, MachineSettings settings, NodeCounters counters, IEffects effects)
{
    private const int LatenessInLatencies = 6;
    private const int MostDoublings = 3;
    private readonly GossipDelays _delays = new(settings.Gossip, counters.Network.Latency);

    /// <summary>Gets the time after which a chunk is late, as far as the network's latency explains it.</summary>
    public TimeSpan Lateness => TimeSpan.Max(settings.Gossip.RepairInterval / 8, LatenessInLatencies * _delays.Bound);

    /// <summary>Queries the peers whose chunks are late, and returns when that is to be checked next.</summary>
    public MonotonicTime Check(Transfer transfer, MonotonicTime now)
    {
        TimeSpan lateness = Lateness;
        if (now < transfer.LastProgress + lateness)
        {
            return transfer.LastProgress + lateness;
        }

        ChunkRequests requests = transfer.Requests!;
        MonotonicTime next = now + lateness;
        for (int i = 0; i < requests.Count; i++)
        {
            if (requests[i].Pipe is not { } pipe || group.Members.IndexOf(pipe.Peer) is not (>= 0 and int member))
            {
                continue;
            }

            MonotonicTime due = requests[i].At + lateness;
            ChunkQueries last = requests.QueriesTo(pipe.Peer);
            if (last.Sent >= transfer.LastProgress)
            {
                due = MonotonicTime.Max(due, last.Sent + (lateness * (1 << Math.Min(last.InARow, MostDoublings))));
            }

            if (now < due)
            {
                next = MonotonicTime.Min(next, due);
            }
            else
            {
                Query(transfer, group.Members[member], pipe, now);
            }
        }

        return next;
    }

    /// <summary>Asks a peer which chunks of a payload it holds, unless the payload has so many that no request can name
    /// the one after the last.</summary>
    public void Query(Transfer transfer, in Peer peer, PeerPipe pipe, MonotonicTime now)
    {
        ChunkRequests requests = transfer.Requests!;
        if (requests.Count >= ProtocolLimits.ChunksPerPayload)
        {
            return;
        }

        requests.QueriesTo(peer.Id).OnQuery(pipe.LastOrder, transfer.LastProgress, now);
        pipe.ExpectAnswer();
        counters.GossipControlsSent++;
        effects.Send(peer, new GossipChunkPull(
            group.Name, transfer.Rumor.Origin, transfer.Rumor.Sequence, Waits: false, [requests.Count]));
    }
}
