using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.Caching;

// Each instance keeps one pull open at every other. That one call is first copy, replication, confirmation and repair.
internal sealed partial class CacheReplica
{
    private readonly RpcMethod<Pull, Page> _method;

    /// <summary>Ends the wait of the open pulls, after a change of this instance or a tick.</summary>
    private readonly Signal _news = new();

    /// <summary>Ends the rest between two pulls without a lease, after a caller has taken a ticket or a tick.</summary>
    private readonly Signal _demand = new();

    /// <summary>Ends the pause after a failed pull. The ticks that find a peer silent are thus sure to have it asked.</summary>
    private readonly Signal _ticked = new();

    /// <summary>Whether a peer has the turn to send many pages. The next one then sends only what that did not have.</summary>
    private bool _isCopying;
    private long _lastTicket;

    private enum NextStep
    {
        Pull,
        Copy,
        Rest,
        Retry,
        End,
    }

    private async ValueTask<Page> AnswerAsync(Pull pull, CallContext call, CancellationToken cancellationToken)
    {
        CachePeer asker;
        bool mayWait;
        Task news;
        lock (_lock)
        {
            RefuseIfClosed();
            TimeSpan now = ReadClock();
            asker = _roster.Meet(new Peer(call.Caller, call.CallerAddress), now);
            asker.Follower.OnPull(pull, now);
            Settle(now);

            // Without a lease, callers of the asker may be waiting for this answer.
            mayWait = pull.IsInStep && asker.Follower.Confirmed >= _copy.Written && !WithholdsLease(asker, pull, now);
            news = mayWait ? _news.Next : Task.CompletedTask;
        }

        while (true)
        {
            await news.ConfigureAwait(false);
            lock (_lock)
            {
                RefuseIfClosed();
                TimeSpan now = ReadClock();
                bool isIdle = pull.Cursor >= _copy.Log.End && now - asker.Follower.AnsweredAt < CacheLimits.IdleHold;
                if (!mayWait || !isIdle || _isLeaving)
                {
                    return CreatePage(asker, pull, now);
                }

                news = _news.Next;
            }
        }
    }

    private Page CreatePage(CachePeer asker, Pull pull, TimeSpan now)
    {
        bool withholdsLease = WithholdsLease(asker, pull, now);
        Page page = asker.Follower.Answer(pull, withholdsLease, now);
        if (!page.IsComplete && !withholdsLease && pull.HasLeaseOf(_copy.Self) && KeepsUp(asker.Follower, now))
        {
            page = asker.Follower.RenewInBacklog(page, now);
        }

        return _roster.AddMemory(page, pull, now) with
        {
            IsBehind = asker.IsExpected,
            HasStarted = _roster.HasStarted,
            FindsAskerSlow = _node.IsSlow(asker.Node.Id),
            Peers = pull.IsInStep ? [] : _roster.ListActive(now),
        };
    }

    /// <summary>Returns whether writes stop waiting for an asker. That takes another instance which is there to confirm
    /// them.</summary>
    private bool WithholdsLease(CachePeer asker, Pull pull, TimeSpan now) =>
        pull.NeedsNoLease && IsSlowOrDeclaredDead(asker.Node.Id) && HasPromptFollower(now);

    /// <summary>An instance can be so late that it is declared dead again and again, while its pulls keep arriving.</summary>
    private bool IsSlowOrDeclaredDead(NodeId asker) => _node.IsSlow(asker) || !_node.Node.All.View.Contains(asker);

    private bool HasPromptFollower(TimeSpan now) => _roster.Peers.Any(
        peer => peer.Follower.LeaseEnd > now && !peer.Follower.IsLeaving && !_node.IsSlow(peer.Node.Id));

    private bool KeepsUp(Follower follower, TimeSpan now) => _writes.KeepsUp(
        follower.Confirmed, highest: _roster.Peers.Max(static peer => peer.Follower.Confirmed), madeBy: now - CacheLimits.Tick);

    private void RefuseIfClosed()
    {
        if (_isClosed)
        {
            throw new CallRefusedException(CallResult.Stopping, "The cache has stopped.");
        }
    }

    /// <summary>Pulls from a peer until it is removed. The node's guard starts this again after any exception, and callers
    /// wait meanwhile: a peer that is not asked is not silent.</summary>
    private async Task FollowAsync(CachePeer peer)
    {
        lock (_lock)
        {
            peer.IsFollowed = true;
            peer.SilentSince = Uptime;
        }

        try
        {
            await KeepPullingAsync(peer).ConfigureAwait(false);
        }
        catch
        {
            lock (_lock)
            {
                peer.IsFollowed = false;
                PeerRoster.Await(peer, Uptime);
            }

            throw;
        }
    }

    private async Task KeepPullingAsync(CachePeer peer)
    {
        NextStep next = NextStep.Pull;
        while (next != NextStep.End)
        {
            if (next == NextStep.Retry)
            {
                await WaitForTickAsync().ConfigureAwait(false);
            }
            else if (next == NextStep.Rest)
            {
                await WaitForDemandAsync(peer).ConfigureAwait(false);
            }

            next = await (next == NextStep.Copy ? CopyAsync(peer) : PullAsync(peer)).ConfigureAwait(false);
        }
    }

    private Task WaitForTickAsync()
    {
        lock (_lock)
        {
            return _isClosed ? Task.CompletedTask : _ticked.Next;
        }
    }

    /// <summary>A peer that withholds its lease answers at once, so pulls would otherwise follow each other without a
    /// pause.</summary>
    private Task WaitForDemandAsync(CachePeer peer)
    {
        lock (_lock)
        {
            return _isClosed || _lastTicket >= peer.CompletePull ? Task.CompletedTask : _demand.Next;
        }
    }

    private async Task<NextStep> CopyAsync(CachePeer peer)
    {
        while (TakeTurn(peer) is { } progress)
        {
            await progress.ConfigureAwait(false);
        }

        try
        {
            NextStep next;
            do
            {
                next = await PullAsync(peer).ConfigureAwait(false);
            }
            while (next == NextStep.Copy && KeepsTurn(peer));

            return next;
        }
        finally
        {
            lock (_lock)
            {
                _isCopying = false;
                _progress.Raise();
            }
        }
    }

    /// <returns>Null if the peer has the turn to copy; otherwise a task after which to try again.</returns>
    private Task? TakeTurn(CachePeer peer)
    {
        lock (_lock)
        {
            TimeSpan now = ReadClock();
            if ((_isCopying || _roster.HasLargerSource(peer, now)) && !_isClosed)
            {
                // The wait for the turn is no silence of the peer.
                PeerRoster.Await(peer, now);
                return _progress.Next;
            }

            _isCopying = true;
            return null;
        }
    }

    private bool KeepsTurn(CachePeer peer)
    {
        lock (_lock)
        {
            return !_roster.HasLargerSource(peer, ReadClock());
        }
    }

    private async Task<NextStep> PullAsync(CachePeer peer)
    {
        Pull pull;
        TimeSpan sentAt;
        int round;
        long number;
        TimeSpan timeout;
        CancellationToken abandoned;
        lock (_lock)
        {
            if (_isClosed)
            {
                return NextStep.End;
            }

            sentAt = ReadClock();
            round = _roster.Round;
            pull = _roster.CreatePull(peer, _isLeaving, sentAt) with { NeedsNoLease = AdmitsSlownessTo(peer) };
            number = _roster.LastPull;
            timeout = ChooseTimeout(peer, sentAt);
            abandoned = peer.PatientPull?.Abandon.Token ?? CancellationToken.None;
        }

        (Page? page, CallResult result) = await CallAsync(peer.Node, pull, timeout, abandoned).ConfigureAwait(false);
        if (result == CallResult.Unreachable && _node.History.HasLeft(peer.Node.Id))
        {
            // No pull was open when the peer closed its cache.
            result = CallResult.Stopping;
        }

        bool isPortClosed = _node.HasFoundPortClosed(peer.Node.Address, result);
        if (!pull.IsInStep && IsRunningBehindCut(peer, page, result, sentAt))
        {
            _diagnostics.OnLateAnswer(peer.Node.Address, Uptime);
        }

        lock (_lock)
        {
            peer.PatientPull = null;
            peer.FindsThisSlow = page?.FindsAskerSlow ?? peer.FindsThisSlow;

            // After a pause, an answer may have waited in the socket, and a time-out says nothing about the peer.
            TimeSpan now = ReadClock();
            if (round != _roster.Round)
            {
                return NextStep.Pull;
            }

            NextStep next;
            if (page is not null && peer.TryTake(page, _copy, sentAt, now))
            {
                _roster.OnPage(peer, pull, page, number, sentAt, now);
                next = peer.Blocks(now) ? NextStep.Copy
                    : peer.Standing == PeerStanding.Withholding ? NextStep.Rest
                    : NextStep.Pull;
            }
            else
            {
                next = _roster.OnFailure(peer, result, isPortClosed, now) ? NextStep.Retry : NextStep.End;
            }

            Settle(now);
            return next;
        }
    }

    /// <summary>Returns whether this instance does without a peer from which it still hears.</summary>
    private bool IsRunningBehindCut(CachePeer peer, Page? page, CallResult result, TimeSpan sentAt)
    {
        lock (_lock)
        {
            // A single page can seem to trickle, as after this instance has waited for its turn to copy.
            return page is null
                ? result == CallResult.TimedOut && peer.Follower.PulledAt > sentAt
                : page.IsTrickle && peer.Standing == PeerStanding.GivenUp;
        }
    }

    /// <summary>Returns whether this instance agrees that it is the slow one of two. If it did so wrongly, every caller here
    /// would wait for the slower one.</summary>
    private bool AdmitsSlownessTo(CachePeer target)
    {
        if (_promptness.Pace is { IsSlow: true } or { IsLate: true } && !_node.IsSlow(target.Node.Id))
        {
            return true;
        }

        // A peer behind a bad link takes its own delay for ours, so it takes two. Only one of them must seem prompt, because
        // behind a bad link, this instance blames some of its peers.
        return _roster.Peers.Count(static peer => peer.FindsThisSlow) >= 2
            && _roster.Peers.Any(peer => peer.FindsThisSlow && !_node.IsSlow(peer.Node.Id));
    }

    /// <summary>Chooses the time-out of a pull. One that a late instance cannot meet would make a cut of its delay.</summary>
    private TimeSpan ChooseTimeout(CachePeer peer, TimeSpan now)
    {
        TimeSpan allowance = _promptness.Pace.Allowance;
        if (allowance <= CacheLimits.Lease)
        {
            return CacheLimits.Lease;
        }

        peer.PatientPull = (now, new CancellationTokenSource());
        return TimeSpan.Min(allowance, CacheLimits.BacklogWait);
    }

    /// <summary>Gives the open pulls their usual time-out back once this instance is prompt. A lost one must be repeated
    /// before its peer counts as silent.</summary>
    private void AbandonPatientPulls(TimeSpan now)
    {
        foreach (CachePeer peer in _roster.Peers)
        {
            if (peer.PatientPull is { } pull && now - pull.SentAt >= CacheLimits.Lease
                && !_promptness.Pace.Explains(CacheLimits.Lease))
            {
                peer.PatientPull = null;
                Background.Cancel(pull.Abandon);
            }
        }
    }

    private async ValueTask<(Page? Page, CallResult Result)> CallAsync(
        Peer node, Pull pull, TimeSpan timeout, CancellationToken abandoned)
    {
        try
        {
            OutgoingCall call = new(node, default, _method.Name, _method.RequestFormat.Write(pull), timeout);
            RawReply reply = await _node.Caller.CallAsync(call, abandoned).ConfigureAwait(false);
            Page? page = null;
            if (reply.Result == CallResult.Replied && !_method.ReplyFormat.TryRead(reply.Payload, out page))
            {
                _diagnostics.OnUnreadable(node.Address);
            }

            return (page, reply.Result);
        }
        catch (Exception exception) when (exception is ObjectDisposedException or OperationCanceledException)
        {
            // The node has stopped, or the pull was abandoned.
            return (null, CallResult.Cancelled);
        }
    }
}
