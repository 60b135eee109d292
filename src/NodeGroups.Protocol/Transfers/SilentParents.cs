using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// Detects within a few network latencies that a member from which this node fetches chunks of a large payload (its
/// parent in one of the payload's trees) has stopped responding, and replaces it with another member.
/// </summary>
/// <remarks>
/// A late parent may only be waiting for the chunks itself. So it first gets a liveness query: a request for the chunk
/// after the last, to which every running member replies with a <see cref="GossipChunkDigest"/>. A parent that does not
/// reply is replaced for two seconds. If many peers are silent at once, the network or this node is probably slow, so
/// the trees stay unchanged unless the origin is responsive. A parent that the membership protocol considers slow can
/// be replaced without a query. The origin is never replaced.
/// </remarks>
internal sealed class SilentParents(
    ITransferGroup group,
    MachineSettings settings,
    NodeCounters counters,
    LostChunks lost,
    IReadOnlyDictionary<NodeId, PeerChunkPipeline> pipes)
{
    private const int LongestBackOff = 8;
    private static readonly TimeSpan LongestReplyTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SuspensionDelay = TimeSpan.FromSeconds(4); // a longer lag means a paused process
    private static readonly TimeSpan AbsenceDuration = TimeSpan.FromSeconds(2);
    private readonly GossipDelays _delays = new(settings.Gossip, counters.Network.Latency);
    private LearnedDelay _lateTimeout = new(2, settings.Gossip.RepairInterval);
    private LearnedDelay _replyTimeout = new(2, LongestReplyTimeout);

    /// <summary>How often a replaced parent has responded again, and so was only slow.</summary>
    private int _returns;

    /// <summary>
    /// Gets or sets a value indicating whether the latest chunk from an origin arrived without queueing. If so, the
    /// network is not the cause of late parents, and the origin has the capacity to send their stripes.
    /// </summary>
    public bool IsOriginResponsive { get; set; }

    private TimeSpan LateTimeout => Limit(_lateTimeout.AtLeast(lost.LateTimeout));

    /// <summary>Records a chunk or a digest of a peer.</summary>
    /// <returns>Whether the message is the reply to a query.</returns>
    public bool OnReceived(NodeId from, bool isChunk, MonotonicTime now)
    {
        if (!pipes.TryGetValue(from, out PeerChunkPipeline? pipe))
        {
            return false;
        }

        if (pipe.IsQueried && now - pipe.QueriedAt < SuspensionDelay)
        {
            _replyTimeout.AddLag(now - pipe.QueriedAt);
        }

        if (isChunk && pipe.Outstanding > 0)
        {
            _lateTimeout.AddLag(now - pipe.SilentSince);
        }

        if (pipe.AbsentUntil != MonotonicTime.Zero)
        {
            _returns++;
        }

        bool isReply = !isChunk && pipe.IsReplyDue;
        pipe.OnReceived(isChunk, now);
        return isReply;
    }

    /// <summary>Queries the late parents in a payload's trees, and replaces the parents that do not reply.</summary>
    public void Check(Transfer transfer, MonotonicTime now)
    {
        bool isOneAbsent = false;
        transfer.NextCheck = now + LateTimeout;
        foreach (Peer parent in transfer.Requests!.ParentsIn(group.Members))
        {
            if (parent.Id != transfer.Rumor.Origin && pipes.TryGetValue(parent.Id, out PeerChunkPipeline? pipe))
            {
                if (pipe.Outstanding > 0 && pipe.AbsentUntil <= now)
                {
                    MonotonicTime next = Check(transfer, parent, pipe, now);
                    transfer.NextCheck = MonotonicTime.Min(transfer.NextCheck, next);
                }

                isOneAbsent |= pipe.AbsentUntil > now;
            }
        }

        bool isAvoidanceDue = !transfer.Requests.AvoidsSlow && AreOnlySlowParentsLeft(transfer);
        transfer.Requests.AvoidsSlow |= isAvoidanceDue;

        // A replaced parent that responds regains its position. Otherwise the origin would upload that stripe twice for
        // the rest of the transfer.
        if (isOneAbsent || isAvoidanceDue || transfer.Requests.ReturnsAtReplacement < _returns)
        {
            transfer.Requests.ReturnsAtReplacement = _returns;
            Replace(transfer.Requests, now);
        }
    }

    /// <summary>
    /// Reports to the membership protocol the peers that have outstanding requests and have been silent for long.
    /// </summary>
    public void Report(MonotonicTime now)
    {
        foreach (PeerChunkPipeline pipe in pipes.Values)
        {
            if (pipe.Outstanding > 0 && ChunkDelayDetector.IsLate(now - pipe.SilentSince, settings.Membership))
            {
                counters.Network.LateChunks.Record(pipe.Peer, pipe.SilentSince);
            }
        }
    }

    /// <summary>
    /// Caps a timeout while the origin is responsive. Timeouts are learned from the delays of all peers, so a starved
    /// parent would otherwise extend its own timeout.
    /// </summary>
    private TimeSpan Limit(TimeSpan wait) => IsOriginResponsive ? TimeSpan.Min(wait, MemberWindow.QueueDelay / 2) : wait;

    private void Replace(ChunkRequests requests, MonotonicTime now) => requests.ReplaceParents(
        group.Members,
        id => (pipes.TryGetValue(id, out PeerChunkPipeline? pipe) && pipe.AbsentUntil > now)
            || (requests.AvoidsSlow && group.IsSlow(id)));

    /// <summary>
    /// Returns whether all incomplete stripes of a payload have slow parents. Slow parents are not replaced earlier,
    /// because full links make any parent seem slow, and each replacement costs the origin another copy of a stripe.
    /// </summary>
    private bool AreOnlySlowParentsLeft(Transfer transfer)
    {
        Peer[] parents = transfer.Requests!.ParentsIn(group.Members);
        bool isAnyLeft = false;
        for (int stripe = 0; stripe < parents.Length; stripe++)
        {
            if (transfer.Requests.HasEndOf(stripe, parents.Length))
            {
                continue;
            }

            if (parents[stripe].Id == transfer.Rumor.Origin || !group.IsSlow(parents[stripe].Id))
            {
                return false;
            }

            isAnyLeft = true;
        }

        return isAnyLeft;
    }

    /// <summary>Returns when the parent is to be checked next.</summary>
    private MonotonicTime Check(Transfer transfer, in Peer parent, PeerChunkPipeline pipe, MonotonicTime now)
    {
        if (!pipe.IsQueried)
        {
            MonotonicTime due =
                pipe.SilentSince + (LateTimeout * Math.Min(LongestBackOff, 1 << pipe.RepliesSinceChunk));
            if (now < due || transfer.Requests!.Count >= ProtocolLimits.ChunksPerPayload)
            {
                return now < due ? due : MonotonicTime.Never;
            }

            pipe.OnQueried(now);
            lost.Query(transfer, parent, pipe, now);
        }

        MonotonicTime end = pipe.QueriedAt + Limit(_replyTimeout.AtLeast(_delays.ReplyTimeout));
        if (now < end)
        {
            return end;
        }

        if (!group.IsLate && (IsOriginResponsive || pipes.Values.Count(one => one.AbsentUntil > now) <= pipes.Count / 4))
        {
            pipe.AbsentUntil = now + AbsenceDuration;
        }

        return MonotonicTime.Never;
    }
}
