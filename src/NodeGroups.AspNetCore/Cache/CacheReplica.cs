using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Caching.Distributed;
using NodeGroups.Runtime;

namespace NodeGroups.Caching;

/// <summary>The cache of a running node. Reads are local, and a write returns when every instance that may answer reads
/// has it. Thread-safe: one lock guards all its parts.</summary>
/// <remarks>This file has what callers do. <c>CacheReplica.Pulls.cs</c> has what the instances exchange, and
/// <c>CacheReplica.Stop.cs</c> the stop.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "The node's stop ends the timer.")]
internal sealed partial class CacheReplica
{
    private readonly Lock _lock = new();
    private readonly NodeContext _node;
    private readonly CacheDiagnostics _diagnostics;

    /// <summary>Not the application's clock, which a test may stop or move by hours.</summary>
    private readonly TimeProvider _clock;
    private readonly Promptness _promptness;
    private readonly long _started;
    private readonly GuardedTimer _ticks;
    private readonly CacheCopy _copy;
    private readonly PeerRoster _roster;
    private readonly PendingWrites _writes = new();

    /// <summary>Is raised after each tick, pull and answer.</summary>
    private readonly Signal _progress = new();
    private TimeSpan _tickedAt;
    private TimeSpan _tidiedAt;
    private TimeSpan _awakeAt;

    /// <summary>When this instance last caught up, fell behind, or woke.</summary>
    private TimeSpan _turnedAt;
    private bool _hasCaughtUp;

    /// <summary>Starts to copy the entries of the other instances.</summary>
    public CacheReplica(NodeContext node, NodeGroupsCacheOptions options, CacheDiagnostics diagnostics)
    {
        _node = node;
        _diagnostics = diagnostics;
        _clock = node.Runtime.Platform.Clock;
        _promptness = node.Runtime.Platform.Promptness;
        _started = _clock.GetTimestamp();
        _method = PullMethod.For(options.Name);
        _copy = new CacheCopy(node.Id, options.BytesLimit, node.Options.TimeProvider);
        _roster = new PeerRoster(
            _copy,
            Math.Min(CacheLimits.PageBytes, node.Options.Transport.FrameBytes / 2),
            _promptness,
            peer => node.Loops.Start("following the distributed cache", () => FollowAsync(peer), node.Runtime.Stopped));
        lock (_lock)
        {
            // The handler comes before the first pull. So of two instances that start together, one finds the other.
            LibraryHandlers.Add(node.Dispatcher.Handlers, _method, AnswerAsync, node.MembersAndTools);
            _ticks = new GuardedTimer(_clock, node.Loops, _ => Tick(), null, CacheLimits.Tick, CacheLimits.Tick);
            Tick();
        }

        node.Runtime.Stopped.Register(Close);
    }

    public CacheFigures Figures
    {
        get
        {
            lock (_lock)
            {
                EntryLog log = _copy.Log;
                bool isServing = _hasCaughtUp && !_isClosed && _roster.MayServe(PeerRoster.NoTicket, Uptime);
                return new CacheFigures(log.Values, log.Bytes, log.Evictions, log.Writers.Count, isServing);
            }
        }
    }

    public NodeContext Node => _node;

    private TimeSpan Uptime => _clock.GetElapsedTime(_started);

    /// <summary>Reads a key, unless this instance has to catch up first.</summary>
    /// <param name="key">The key.</param>
    /// <param name="ticket">The result of <see cref="CatchUpAsync"/>, or <see cref="PeerRoster.NoTicket"/>.</param>
    /// <param name="value">The stored array, which nobody may change; null if there is none.</param>
    public bool TryRead(string key, long ticket, out byte[]? value)
    {
        lock (_lock)
        {
            value = null;
            if (!MayServe(ticket, out TimeSpan now))
            {
                return false;
            }

            value = _copy.Read(key, now, out bool isRenewed);
            if (isRenewed)
            {
                _news.Raise();
            }

            return true;
        }
    }

    /// <summary>Sets or removes a key, unless this instance has to catch up first: the stamp must beat all confirmed
    /// ones.</summary>
    /// <returns>A task that completes with the confirmation; null if nothing was written.</returns>
    public Task? TryWrite(string key, byte[]? value, DistributedCacheEntryOptions? options, long ticket)
    {
        lock (_lock)
        {
            if (!MayServe(ticket, out TimeSpan now))
            {
                return null;
            }

            _copy.Write(key, value, options, now);
            return ConfirmAsync(now);
        }
    }

    /// <summary>Like <see cref="TryWrite"/>, for <see cref="CacheCopy.RemoveNext"/>.</summary>
    public (RemovedEntries Removed, Task Confirmed)? TryRemoveNext(string prefix, long position, long ticket)
    {
        lock (_lock)
        {
            return MayServe(ticket, out TimeSpan now) ? (_copy.RemoveNext(prefix, position, now), ConfirmAsync(now)) : null;
        }
    }

    /// <summary>Waits until this instance has all writes that have returned so far.</summary>
    /// <returns>The ticket with which the caller can read or write.</returns>
    /// <exception cref="TimeoutException">That takes longer than the limit.</exception>
    public async Task<long> CatchUpAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        long ticket;
        lock (_lock)
        {
            ticket = _lastTicket = _roster.LastPull;
            _demand.Raise();
        }

        if (!await WaitUntilAsync(() => MayServe(ticket, out _), limit, cancellationToken).ConfigureAwait(false))
        {
            throw CreateTimeout();
        }

        return ticket;
    }

    private static TimeoutException CreateTimeout() => new(
        $"The distributed cache has not caught up with the other instances within {CacheLimits.CallerWait.TotalSeconds} s. "
        + "This instance or its network is overloaded.");

    private static TimeoutException CreateBacklogTimeout() => new(
        $"No other instance has confirmed a write to the distributed cache within {CacheLimits.BacklogWait.TotalSeconds} s, "
        + "because more is written than they can receive, or this instance is overloaded. The write may still take effect.");

    private static InvalidOperationException CreateStopped() => new("The distributed cache has stopped with its node.");

    private bool MayServe(long ticket, out TimeSpan now)
    {
        now = ReadClock();
        return _isClosed ? throw CreateStopped() : _roster.MayServe(ticket, now);
    }

    /// <summary>Returns a task that completes when the other instances have all changes of this one so far.</summary>
    private Task ConfirmAsync(TimeSpan now)
    {
        _news.Raise();
        Task confirmed = _writes.Add(_copy.Written, now);
        _writes.Release(_roster.FindConfirmed(now), madeBy: TimeSpan.MinValue);
        return confirmed;
    }

    /// <summary>Returns the uptime. Whatever runs first after a pause notices it here.</summary>
    private TimeSpan ReadClock()
    {
        TimeSpan now = Uptime;
        if (now - _awakeAt > CacheLimits.Pause)
        {
            _roster.OnPause(_awakeAt, now);
            _awakeAt = _turnedAt = now;
        }

        return now;
    }

    private void Tick()
    {
        long evictions;
        bool isLeftBehind;
        lock (_lock)
        {
            if (_isClosed)
            {
                return;
            }

            TimeSpan now = _awakeAt = ReadClock();
            _promptness.Check(now - _tickedAt - CacheLimits.Tick);
            _tickedAt = now;
            AbandonPatientPulls(now);
            _roster.GiveUpSilent(now);
            Settle(now);
            _news.Raise();
            _demand.Raise();
            _ticked.Raise();
            if (_hasCaughtUp)
            {
                Tidy(now);
            }

            evictions = _copy.Log.Evictions;
            isLeftBehind = _roster.Peers.Any(static peer => peer.Standing == PeerStanding.Withholding)
                || (_diagnostics.IsLeftBehind && !_hasCaughtUp);
        }

        _diagnostics.OnStanding(isLeftBehind);
        _diagnostics.OnEvictions(evictions, Uptime);
    }

    private void Tidy(TimeSpan now)
    {
        _copy.Sweep(now, _roster.Marks.FindSettled(_roster.Peers, now));
        if (now - _tidiedAt < CacheLimits.Tidying)
        {
            return;
        }

        _tidiedAt = now;
        _copy.Writers.Tidy(_roster.Peers.Select(static peer => peer.Node.Id).Append(_copy.Self).ToHashSet(), now);
        foreach (CachePeer peer in _roster.Peers)
        {
            peer.Follower.Tidy();
        }
    }

    /// <summary>Lets the callers continue for whom the wait is over.</summary>
    private void Settle(TimeSpan now)
    {
        _roster.OnView(_node.Node.All.View, now);
        if (_hasCaughtUp != _roster.HasCaughtUp(now))
        {
            _hasCaughtUp = !_hasCaughtUp;
            _turnedAt = now;
        }

        if (_hasCaughtUp)
        {
            // Each lease that is younger than a write came with that write, but for those after a pause or in a backlog.
            // And the answers of a late instance may come after their pulls have timed out.
            TimeSpan leaseAgo = now - CacheLimits.Lease;
            bool isLeaseEnough = _turnedAt <= leaseAgo && _roster.Peers.All(peer => peer.Follower.BacklogLeaseEnd <= now)
                && (_writes.FindOldest(madeBy: leaseAgo) is null || !_promptness.Pace.Explains(CacheLimits.Lease));
            _writes.Release(_roster.FindConfirmed(now), madeBy: isLeaseEnough ? leaseAgo : TimeSpan.MinValue);
            _writes.Fail(CreateBacklogTimeout, madeBy: now - CacheLimits.BacklogWait);
        }
        else if (now - _turnedAt >= CacheLimits.CallerWait)
        {
            _writes.Fail(CreateTimeout, madeBy: now);
        }

        _progress.Raise();
    }

    /// <returns>False if the time is over.</returns>
    private async Task<bool> WaitUntilAsync(Func<bool> condition, TimeSpan limit, CancellationToken cancellationToken)
    {
        long since = _clock.GetTimestamp();
        while (true)
        {
            Task progress;
            lock (_lock)
            {
                if (condition())
                {
                    return true;
                }

                progress = _progress.Next;
            }

            if (_clock.GetElapsedTime(since) >= limit)
            {
                return false;
            }

            await progress.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }
}
