using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// Detects within a few round trips that a chunk of a large payload, or the request for it, was lost.
/// </summary>
/// <remarks>
/// A timeout cannot distinguish a lost chunk from a slow peer. So when a payload makes no progress, each peer with
/// outstanding requests is queried for its list of chunks. A peer sends the requested chunks that it holds before it
/// replies to a later query. A chunk was therefore lost if it was requested before the query, is in the list, and is
/// still missing. A peer that is only slow, or is itself waiting for the chunk, sends nothing twice.
/// </remarks>
internal sealed class LostChunks(
    ITransferGroup group, MachineSettings settings, NodeCounters counters, IEffects effects)
{
    private const int LatenessInLatencies = 6;
    private const int MostDoublings = 3;
    private readonly GossipDelays _delays = new(settings.Gossip, counters.Network.Latency);

    /// <summary>Gets the time after which the network's latency cannot explain a chunk's delay.</summary>
    public TimeSpan LateTimeout =>
        TimeSpan.Max(settings.Gossip.RepairInterval / 8, LatenessInLatencies * _delays.Bound);

    /// <summary>Queries the peers whose chunks are late, and returns the time of the next check.</summary>
    public MonotonicTime Check(Transfer transfer, MonotonicTime now)
    {
        TimeSpan lateness = LateTimeout;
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

    /// <summary>
    /// Requests a peer's list of chunks by requesting the chunk after the last. Does nothing if the payload has the
    /// maximum number of chunks, because that index would be invalid.
    /// </summary>
    public void Query(Transfer transfer, in Peer peer, PeerChunkPipeline pipe, MonotonicTime now)
    {
        ChunkRequests requests = transfer.Requests!;
        if (requests.Count >= ProtocolLimits.ChunksPerPayload)
        {
            return;
        }

        requests.QueriesTo(peer.Id).OnQuery(pipe.LastOrder, transfer.LastProgress, now);
        pipe.ExpectReply();
        counters.GossipControlsSent++;
        effects.Send(peer, GossipChunkPull.ListingQuery(transfer.Rumor.Id, requests.Count));
    }
}
