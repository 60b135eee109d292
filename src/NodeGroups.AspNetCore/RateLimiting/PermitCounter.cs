using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups.RateLimiting;

/// <summary>Counts the permits of rate limits across all instances. Thread-safe.</summary>
/// <remarks>
/// <para>Each key has one owner that counts its permits. Other instances call the owner, unless they know that the
/// limit is reached. If the owner is suspect or does not reply, they decide from the last known count.</para>
/// <para>Keys move when the members change. So on each change and at shutdown, an instance sends the counts that it
/// knows to the keys' owners. A new instance waits for these counts before it decides. A former owner forwards requests
/// to the new owner.</para>
/// </remarks>
internal sealed partial class PermitCounter
{
    private static readonly CallOptions s_options = new() { Timeout = PermitMethods.TakeTimeout };

    /// <summary>A frozen owner must not use up the host's shutdown timeout.</summary>
    private static readonly CallOptions s_handOverOptions = new() { Timeout = TimeSpan.FromSeconds(2) };

    private readonly NodeContext _node;
    private readonly PermitTable _table;
    private readonly Counter<long> _fallbacks;
    private readonly TaskCompletionSource<IGroup> _joined = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _fetched = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The members that have turned out to leave together with this instance, and so cannot keep its counts.</summary>
    private readonly ConcurrentDictionary<NodeId, bool> _alsoLeaving = new();
    private volatile IGroup? _group;
    private volatile bool _isLeaving;

    private PermitCounter(NodeContext node, Meter meter, ILogger logger)
    {
        _node = node;
        _table = new PermitTable(node.Options.TimeProvider, onFull: () => LogFull(logger, PermitTable.KeyLimit));
        _fallbacks = meter.CreateCounter<long>(
            "nodegroups.rate_limits.fallbacks",
            "{request}",
            "The requests that a rate limit admitted or rejected without a reply from the owner of their key.");
    }

    private bool HasCallerTimedOut => _node.Runtime.Platform.LagMonitor.QueueWait >= PermitMethods.TakeTimeout;

    public static async Task<PermitCounter> StartAsync(INode node, Meter meter, ILogger logger)
    {
        NodeContext context = ((INodeInternals)node).Context;
        PermitCounter counter = new(context, meter, logger);
        HandlerTable handlers = context.Dispatcher.Handlers;
        LibraryHandlers.Add(handlers, PermitMethods.Take, counter.ServeAsync, context.MembersAndTools);
        LibraryHandlers.Add(handlers, PermitMethods.Merge, counter.Merge, context.MembersAndTools);
        LibraryHandlers.Add(handlers, PermitMethods.Fetch, counter.ServeFetchAsync, context.MembersAndTools);
        IGroup group = counter._group = await context.Node.JoinAsync(PermitMethods.Group).ConfigureAwait(false);
        counter._joined.SetResult(group);
        await counter.FetchAsync(group).ConfigureAwait(false);
        context.Loops.Start(
            "handing over rate limit counts", () => counter.FollowMembersAsync(group), context.Runtime.Stopped);
        node.HandOverAtStop((_, _) => counter.LeaveAsync());
        return counter;
    }

    public ValueTask<PermitReply> TakeAsync(PermitKey key, int permits, int limit, CancellationToken cancellationToken) =>
        CallOwnerAsync(key, permits, limit, isForwarded: false, s_options, cancellationToken);

    /// <summary>Returns the last count of a key that this instance knows.</summary>
    public PermitCount Find(PermitKey key) => _table.Find(key);

    /// <remarks>Look for a client that generates many different keys. Use keys that clients cannot choose freely, or a
    /// shorter window.</remarks>
    [LoggerMessage(1980, LogLevel.Warning,
        "The rate limits on this instance have reached the maximum of {Keys} keys. New keys will share counters, so "
        + "their requests may be rejected early.")]
    private static partial void LogFull(ILogger logger, int keys);

    /// <summary>Returns whether a count may have waited in this process for its whole window, and would be charged to a
    /// later one. A sender corrects shorter waits, but not after its call's timeout.</summary>
    /// <remarks>A single pause proves nothing, because its lag is remembered for seconds.</remarks>
    private bool MayBeOutdated(PermitKey key)
    {
        ProcessLag lag = _node.Runtime.Platform.LagMonitor.Lag;
        return lag.Delay >= s_handOverOptions.Timeout && lag.Explains(key.Window) && (lag.IsSlow || HasCallerTimedOut);
    }

    /// <returns>Null if this instance owns the key, or is the last one.</returns>
    private Member? FindOtherOwner(PermitKey key)
    {
        GroupView view = _group!.View;
        Member? owner = OwnerHash.FindOwner(
            key.High, _isLeaving ? [.. view.Members.Where(member => member.Id != _node.Id && !_alsoLeaving.ContainsKey(member.Id))] : view.AsSpan());
        return owner?.Id == _node.Id ? null : owner;
    }

    private async ValueTask<PermitReply> CallOwnerAsync(
        PermitKey key, int permits, int limit, bool isForwarded, CallOptions options, CancellationToken cancellationToken)
    {
        PermitRequest request = new(_table.Find(key), permits, limit, isForwarded);

        // A count only grows within its window, so a client that has reached its limit costs no call.
        if (request.Known.Used >= limit || FindOtherOwner(key) is not { } owner)
        {
            return _table.Take(request);
        }

        long start = _node.Options.TimeProvider.GetTimestamp();
        DecisionSource decision = DecisionSource.OwnerUnreachable;
        try
        {
            if (owner.Status == MemberStatus.Alive)
            {
                PermitReply answer =
                    await _node.CallAsync(owner.ToPeer(), PermitMethods.Take, request, options, cancellationToken).ConfigureAwait(false);
                _table.Merge(answer.Count);
                return answer;
            }
        }
        catch (Exception exception) when (exception is CallFailedException or ObjectDisposedException)
        {
            // No request fails because of another instance.
            TimeSpan left = options.Timeout - _node.Options.TimeProvider.GetElapsedTime(start);
            if (exception is CallFailedException { Status: ReplyStatus.TimedOut })
            {
                decision = DecisionSource.OwnerTimedOut;
            }
            else if (left > TimeSpan.Zero && FindOtherOwner(key)?.Id != owner.Id)
            {
                // The owner left while the request was in flight, so its successor has the count.
                return await CallOwnerAsync(key, permits, limit, isForwarded, new CallOptions { Timeout = left }, cancellationToken).ConfigureAwait(false);
            }
        }

        _fallbacks.Add(1, new KeyValuePair<string, object?>(NodeGroupsTelemetry.NodeTag, _node.Name));
        return _table.Take(request, decision);
    }

    private async ValueTask<PermitReply> ServeAsync(PermitRequest request, CallContext call, CancellationToken cancellationToken)
    {
        await _fetched.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        PermitKey key = request.Known.Key;
        if (MayBeOutdated(key))
        {
            if (HasCallerTimedOut)
            {
                throw new CallRefusedException(CallResult.Busy, "The request has waited in a starved instance.");
            }

            request = request with { Known = request.Known with { Used = 0 } };
        }

        if (FindOtherOwner(key) is null || (request.IsForwarded && !MayForwardAgain(key, call.Caller)))
        {
            return _table.Take(request);
        }

        _table.Merge(request.Known);
        return await CallOwnerAsync(
                key, request.Permits, request.Limit, isForwarded: true, s_options, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Returns whether a forwarded request may follow a key that has moved again. It cannot loop while each
    /// receiver has a higher rendezvous weight than its sender. Only a leaving instance forwards to a lower
    /// weight.</summary>
    private bool MayForwardAgain(PermitKey key, NodeId sender)
    {
        GroupView view = _group!.View;
        return !_isLeaving && view.Find(sender) is { } former && view.Find(_node.Id) is { } self
            && OwnerHash.FindOwner(key.High, [former, self])?.Id == _node.Id;
    }

    /// <summary>Waits until this instance and the others see each other in the group, and they have sent the counts
    /// that it owns.</summary>
    /// <remarks>It calls all members of the cluster, because the group's view lacks those that have joined at the same
    /// time. A member that had not started its rate limits is called again, because the others may have sent it their
    /// counts since.</remarks>
    private async Task FetchAsync(IGroup group)
    {
        try
        {
            using CancellationTokenSource limit = new(s_handOverOptions.Timeout, _node.Options.TimeProvider);
            HashSet<NodeId> counters = [];
            int known;
            do
            {
                known = counters.Count;
                NodeId[] replied = await Task.WhenAll(_node.Node.All.View.Members
                    .Where(member => !counters.Contains(member.Id))
                    .Select(member => FetchFromAsync(member, limit.Token))).ConfigureAwait(false);
                counters.UnionWith(replied.Where(static id => !id.IsNone));
            }
            while (counters.Count > known && !limit.IsCancellationRequested);

            Task seen = group.WaitForViewAsync(view => counters.All(view.Contains), limit.Token).AsTask();
            await seen.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            _fetched.SetResult();
        }
    }

    /// <returns>The member's ID, or none if it has not sent its counts.</returns>
    private async Task<NodeId> FetchFromAsync(Member member, CancellationToken limit)
    {
        try
        {
            await _node.CallAsync(member.ToPeer(), PermitMethods.Fetch, default, s_handOverOptions, limit)
                .ConfigureAwait(false);
            return member.Id;
        }
        catch (Exception exception) when (exception is CallFailedException or OperationCanceledException)
        {
            return NodeId.None;
        }
    }

    private async ValueTask<ReadOnlyMemory<byte>> ServeFetchAsync(ReadOnlyMemory<byte> request, CallContext call, CancellationToken cancellationToken)
    {
        IGroup group = await _joined.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        await group.WaitForViewAsync(view => view.Contains(call.Caller), cancellationToken).ConfigureAwait(false);
        await HandOverAsync(owner => owner.Id == call.Caller).ConfigureAwait(false);
        return default;
    }

    /// <returns>One byte if this instance is leaving too, and so may not hand these counts over; otherwise
    /// empty.</returns>
    private ReadOnlyMemory<byte> Merge(PermitCount[] counts)
    {
        foreach (PermitCount count in counts.Where(count => !MayBeOutdated(count.Key)))
        {
            _table.Merge(count);
        }

        return _isLeaving ? new byte[1] : default;
    }

    /// <summary>Hands all counts over, and repeats that whenever a receiver turns out to be leaving too.</summary>
    private async Task LeaveAsync()
    {
        _isLeaving = true;
        int known;
        do
        {
            known = _alsoLeaving.Count;
            await HandOverAsync(static _ => true).ConfigureAwait(false);
        }
        while (_alsoLeaving.Count > known);
    }

    private async Task FollowMembersAsync(IGroup group)
    {
        await foreach (GroupViewChange change in group.WatchAsync(_node.Runtime.Stopped).ConfigureAwait(false))
        {
            if (change.Joined.Count + change.Left.Count + change.Failed.Count > 0)
            {
                // A silent owner must not hold up the next change.
                _node.Loops.StartOnce("handing over rate limit counts", () => HandOverAsync(static _ => true));
            }
        }
    }

    private Task HandOverAsync(Func<Member, bool> isReceiver) => Task.WhenAll(_table.List()
        .GroupBy(count => FindOtherOwner(count.Key))
        .Where(share => share.Key is { } owner && isReceiver(owner))
        .Select(share => SendAsync(share.Key!, share)));

    private async Task SendAsync(Member owner, IEnumerable<PermitCount> counts)
    {
        TimeProvider clock = _node.Options.TimeProvider;
        long listed = clock.GetTimestamp();
        try
        {
            foreach (PermitCount[] part in counts.Chunk(PermitMethods.CountsPerCall))
            {
                ReadOnlyMemory<byte> answer = await MergeAtAsync(owner, part, clock.GetElapsedTime(listed)).ConfigureAwait(false);
                if (_isLeaving && !answer.IsEmpty)
                {
                    _alsoLeaving[owner.Id] = true;
                    return;
                }
            }
        }
        catch (CallFailedException)
        {
            // The count is sent again with the key's next request, and at the next membership change.
        }
    }

    /// <summary>Sends counts to their owner. Time in transit extends their windows, so after a slow call, they are sent
    /// again with corrected ends.</summary>
    private async Task<ReadOnlyMemory<byte>> MergeAtAsync(Member owner, PermitCount[] counts, TimeSpan age)
    {
        long start = _node.Options.TimeProvider.GetTimestamp();
        ReadOnlyMemory<byte> answer = await CallAsync(age).ConfigureAwait(false);
        TimeSpan roundTrip = _node.Options.TimeProvider.GetElapsedTime(start);
        return roundTrip < PermitMethods.TakeTimeout ? answer : await CallAsync(age + roundTrip + (roundTrip / 2)).ConfigureAwait(false);

        async Task<ReadOnlyMemory<byte>> CallAsync(TimeSpan ageAtArrival)
        {
            PermitCount[] aged = Array.ConvertAll(counts, count => count with { TimeLeft = TimeSpan.Max(count.TimeLeft - ageAtArrival, new TimeSpan(1)) });
            return await _node.CallAsync(owner.ToPeer(), PermitMethods.Merge, aged, s_handOverOptions, CancellationToken.None).ConfigureAwait(false);
        }
    }
}
