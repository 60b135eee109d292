using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>
/// Searches for another member that holds overdue chunks of a large payload, while those chunks may still be waiting in
/// a queue.
/// </summary>
/// <remarks>
/// A broken link looks like a long queue, so the node cannot know whether an overdue chunk will ever arrive. A second
/// request could make a queue longer, but it is harmless on an uncongested route. So the node tests the routes to
/// random members, one at a time, and requests a member's list of chunks if its route is uncongested. The origin is
/// excluded, because the trees exist to spare its upload.
/// </remarks>
internal sealed class ChunkHolderSearch(
    ITransferGroup group, MachineSettings settings, LostChunks lost, Func<Peer> draw)
{
    /// <summary>
    /// How many repair intervals the test of a candidate's route lasts. This covers a round trip between continents.
    /// </summary>
    private const int TestIntervals = 4;

    private Peer _candidate;
    private MonotonicTime _drawnAt;

    /// <summary>Continues the search for a payload. All payloads share the candidate, so that their tests cannot fill a
    /// link.</summary>
    public void Search(Transfer transfer, Func<NodeId, PeerChunkPipeline> pipeOf, MonotonicTime now)
    {
        if (now - _drawnAt >= TestIntervals * settings.Gossip.RepairInterval
            && draw() is var member && member.Id != transfer.Rumor.Origin)
        {
            _candidate = member;
            _drawnAt = now;
        }

        if (!_candidate.Id.IsNone && transfer.Requests!.QueriesTo(_candidate.Id).Sent < _drawnAt && IsUncongested(_candidate, now))
        {
            lost.Query(transfer, _candidate, pipeOf(_candidate.Id), now);
        }
    }

    /// <inheritdoc cref="RepairWindow.TestRoute(in Peer, GroupName, MonotonicTime)"/>
    public bool IsUncongested(in Peer peer, MonotonicTime now) => group.Routes.TestRoute(peer, group.Name, now);
}
