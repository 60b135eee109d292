using NodeGroups.Protocol;

namespace NodeGroups.Gossip;

/// <summary>Searches for another holder of chunks that are overdue, but may stand in a queue.</summary>
/// <remarks>A broken link looks like a long queue, so nothing tells whether such a chunk will ever come. But a copy on a
/// free way adds to no queue. So one random member after the other has its way tested, and is asked for the list of its
/// chunks if that is free. The origin is left out, because its upload is what the trees are to spare.</remarks>
internal sealed class ChunkDetours(ITransferGroup group, MachineSettings settings, LostChunks lost, Func<Peer> draw)
{
    /// <summary>For how many repair intervals a candidate's way is tested. That covers a round trip between continents.</summary>
    private const int TestIntervals = 4;

    private Peer _candidate;
    private MonotonicTime _drawnAt;

    /// <summary>Continues the search for a payload. All payloads share the candidate, so that their tests cannot fill a
    /// link.</summary>
    public void Search(Transfer transfer, Func<NodeId, PeerPipe> pipeOf, MonotonicTime now)
    {
        if (now - _drawnAt >= TestIntervals * settings.Gossip.RepairInterval
            && draw() is var member && member.Id != transfer.Rumor.Origin)
        {
            _candidate = member;
            _drawnAt = now;
        }

        if (!_candidate.Id.IsNone && transfer.Requests!.QueriesTo(_candidate.Id).Sent < _drawnAt && IsFree(_candidate, now))
        {
            lost.Query(transfer, _candidate, pipeOf(_candidate.Id), now);
        }
    }

    /// <inheritdoc cref="RepairWindow.TestWay(in Peer, GroupName, MonotonicTime)"/>
    public bool IsFree(in Peer peer, MonotonicTime now) => group.Ways.TestWay(peer, group.Name, now);
}
