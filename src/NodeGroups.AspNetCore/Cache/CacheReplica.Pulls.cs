using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Caching;

internal sealed partial class CacheReplica
{
    private async ValueTask<Page> AnswerAsync(Pull pull, CallContext call, CancellationToken cancellationToken)
    {
        CachePeer? requester = null;
        while (true)
        {
            Task change;
            lock (_lock)
            {
                if (_isClosed)
                {
                    throw new CallRefusedException(CallResult.Stopping, "The cache has stopped.");
                }

                Page? page = requester is null
                    ? _machine.OnPull(new Peer(call.Caller, call.CallerAddress), pull, Uptime, out requester)
                    : _machine.TryAnswer(requester, pull, Uptime);
                if (page is not null)
                {
                    return page;
                }

                change = _heldPulls.Next;
            }

            await change.ConfigureAwait(false);
        }
    }

    /// <summary>Pulls from a peer until it is removed. The node's guard starts this again after any exception.</summary>
    private async Task FollowAsync(CachePeer peer)
    {
        try
        {
            while (await StartPullAsync(peer).ConfigureAwait(false) is { } pull)
            {
                EndPull(pull, await _caller.CallAsync(pull).ConfigureAwait(false));
            }
        }
        catch
        {
            lock (_lock)
            {
                _machine.OnPullsStopped(peer, Uptime);
            }

            throw;
        }
    }

    /// <returns>Null if no further pull goes to the peer.</returns>
    private async ValueTask<OpenPull?> StartPullAsync(CachePeer peer)
    {
        while (true)
        {
            Task due;
            lock (_lock)
            {
                if (_isClosed || peer.NextPull == PullStep.Never)
                {
                    return null;
                }

                if (_machine.TryStartPull(peer, Uptime) is { } pull)
                {
                    return pull;
                }

                due = _pullers.Next;
            }

            await due.ConfigureAwait(false);
        }
    }

    private void EndPull(OpenPull pull, PullOutcome outcome)
    {
        bool isPartitioned;
        lock (_lock)
        {
            if (_isClosed)
            {
                return;
            }

            isPartitioned = pull.ShowsPartitionFromRunningPeer(outcome);
            _machine.OnPullEnded(pull, outcome, Uptime);
        }

        if (isPartitioned)
        {
            _diagnostics.OnLateAnswer(pull.Peer.Node.Address, Uptime);
        }
    }
}
