using NodeGroups.Protocol;

namespace NodeGroups.Caching;

// Each instance keeps one pull open at every peer. Pulls serve for the first copy, replication, acknowledgement and
// repair.
internal sealed partial class CacheMachine
{
    /// <summary>The one peer from which this instance is copying a backlog; null for none.</summary>
    private CachePeer? _copySource;
    private long _lastTicket;

    /// <summary>Starts a pull from a peer that has none open.</summary>
    /// <returns>The pull to send; null if none is due. See <see cref="CachePeer.NextPull"/>.</returns>
    public OpenPull? TryStartPull(CachePeer peer, TimeSpan now)
    {
        DetectPause(now);
        if (peer.NextPull == PullStep.AtStart)
        {
            peer.OnPullsStarted(now);
        }

        bool isDue = peer.NextPull switch
        {
            PullStep.AtOnce => true,
            PullStep.AsCopySource => TryBecomeCopySource(peer, now),
            PullStep.OnDemand => !peer.Held.HasAnswerAfter(_lastTicket),
            _ => false,
        };
        return isDue ? _roster.StartPull(peer, isLeaving: _handOver is not null, needsNoLease: AdmitsSlownessTo(peer), now) : null;
    }

    /// <summary>Handles the response to a pull, or its failure.</summary>
    public void OnPullEnded(OpenPull pull, PullOutcome outcome, TimeSpan now)
    {
        DetectPause(now);
        _roster.OnPullEnded(pull, outcome, now);
        if (_copySource == pull.Peer && (pull.Peer.NextPull != PullStep.AsCopySource || _roster.HasLargerSource(pull.Peer, now)))
        {
            _copySource = null;
        }

        Settle(now);
    }

    /// <summary>Records that an exception has ended the pulls from a peer. Callers wait until the host starts them again.</summary>
    public void OnPullsStopped(CachePeer peer, TimeSpan now)
    {
        peer.OnPullsStopped(now);
        if (_copySource == peer)
        {
            _copySource = null;
            _host.WakePullers();
        }
    }

    private bool TryBecomeCopySource(CachePeer peer, TimeSpan now)
    {
        if (_copySource is null && !_roster.HasLargerSource(peer, now))
        {
            _copySource = peer;
        }

        if (_copySource != peer)
        {
            // Waiting for another peer's copy must not count as silence of this peer.
            peer.Await(now);
        }

        return _copySource == peer;
    }

    /// <summary>Returns whether this instance agrees that it is slower than a peer. If it agreed wrongly, every local
    /// caller would wait for the slower peer.</summary>
    private bool AdmitsSlownessTo(CachePeer target)
    {
        if (_host.Lag is { IsSlow: true } or { IsLate: true } && !_host.IsSlow(target.Node.Id))
        {
            return true;
        }

        // A peer behind a bad link blames this instance for its own delay, so two peers must agree. Only one of them
        // must seem responsive, because if the bad link is here, this instance blames some of its peers.
        return _roster.Peers.Count(static peer => peer.FindsThisSlow) >= 2
            && _roster.Peers.Any(peer => peer.FindsThisSlow && !_host.IsSlow(peer.Node.Id));
    }
}
