using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Shuts a node down gracefully: it announces that it leaves, so that other nodes stop calling it, then
/// finishes its work.</summary>
/// <param name="node">The node.</param>
/// <param name="budget">The time for each part.</param>
/// <param name="hurry">Cancels waiting for work on keys and for handlers. If it cannot be cancelled, they have their
/// share of the time.</param>
internal sealed class NodeShutdown(Node node, EndBudget budget, CancellationToken hurry)
{
    /// <summary>The time in which a caller has to confirm that it knows of the shutdown.</summary>
    private static readonly TimeSpan s_confirmationLimit = TimeSpan.FromSeconds(1);

    private readonly NodeRuntime _runtime = node.Runtime;
    private EndBudget _budget = budget;

    /// <summary>Gets the limit for the whole; null for the usual limit of each part.</summary>
    public TimeSpan? Grace { get; init; }

    /// <summary>Runs all parts except closing the transport. Never throws.</summary>
    public async Task LeaveAsync()
    {
        if (node.Context.OwnedWork.Close() is { Length: > 0 } work)
        {
            await StopOwnedWorkAsync(work).ConfigureAwait(false);
        }

        // The process may be killed during a long copy of the cache, so values and messages do not wait for it.
        Task cacheHandedOver = node.Context.BeforeLeaving?.Invoke(_budget.GraceLeft / 2).WaitAsync(hurry) ?? Task.CompletedTask;
        await ContactSeedsAsync().ConfigureAwait(false);
        Task channelsClosed = node.Channels.CloseAsync(_budget.Left(EndPart.Receipts) ?? TimeSpan.Zero);
        await HandOverAsync().ConfigureAwait(false);
        if (!cacheHandedOver.IsCompleted)
        {
            await cacheHandedOver.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _budget = new EndBudget(_budget.GraceLeft, node.ChildTable.HasAny, _budget.Time);

            // Handlers have run meanwhile, and may have written more.
            await HandOverAsync().ConfigureAwait(false);
        }

        await channelsClosed.ConfigureAwait(false);
        _runtime.Post(new AnnounceLeave());
        await BoundAsync(FinishHandlersAsync(), EndPart.Handlers, "running handlers").ConfigureAwait(false);
        await BoundAsync(node.Ledgers.EndServicesAsync(), EndPart.Services, "services").ConfigureAwait(false);
        node.Context.RefuseCalls();
        await BoundAsync(node.ChildTable.EndAsync(_budget.Left(EndPart.Children)), null, "the children")
            .ConfigureAwait(false);

        // Before the port is free: a successor at the same address has a file of the same name.
        Task unlisted = node.SeedFolderEntry?.RemoveAsync() ?? Task.CompletedTask;
        _runtime.Post(new LeaveCluster());
        await BoundAsync(_runtime.LeaveCompleted.Task, EndPart.Leaving, "the leave message").ConfigureAwait(false);
        await BoundAsync(unlisted, EndPart.Leaving, "the seeds folder").ConfigureAwait(false);
    }

    /// <summary>Waits for a part, and logs if it fails or exceeds its time. Never throws.</summary>
    /// <param name="task">The part's work.</param>
    /// <param name="part">The part; null if the work has its own time limit.</param>
    /// <param name="what">The part's name in the log.</param>
    public async Task BoundAsync(Task task, EndPart? part, string what)
    {
        TimeSpan limit = part is { } one ? _budget.Left(one) ?? Timeout.InfiniteTimeSpan : Timeout.InfiniteTimeSpan;
        bool isForHandlers = part == EndPart.Handlers && hurry.CanBeCanceled;
        try
        {
            await task.WaitAsync(
                isForHandlers ? Timeout.InfiniteTimeSpan : limit,
                _budget.Time,
                isForHandlers ? hurry : CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception) when (!task.IsCompleted)
        {
            NodeLog.StopForced(node.Context.Logger, what);
        }
        catch (Exception exception)
        {
            NodeLog.StopFailed(node.Context.Logger, what, exception);
        }
    }

    private Task ContactSeedsAsync() => node.SeedContact is { } seeds && node.Values.Groups.Any(static group => !group.Copy.IsEmpty)
        ? seeds.RunAsync(_budget.Left(EndPart.Values) ?? TimeSpan.Zero)
        : Task.CompletedTask;

    private Task HandOverAsync() => Handover.WaitAsync(node.Context, node.Values, [.. node.Context.Groups.Present], _budget, hurry);

    /// <summary>Stops the work on keys while the node is still their owner, so that no member starts it too early. It
    /// may take half of the grace; the other parts divide what is left.</summary>
    private async Task StopOwnedWorkAsync(IOwnedWork[] work)
    {
        TimeProvider time = _budget.Time;
        long started = time.GetTimestamp();
        Task stopping = Task.WhenAll(work.Select(static one => one.StopAsync()));
        await stopping.WaitAsync(Grace / 2 ?? Timeout.InfiniteTimeSpan, time, hurry)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!stopping.IsCompleted)
        {
            NodeLog.StopForced(node.Context.Logger, "the work on its keys");
        }

        _budget = new EndBudget(Grace - time.GetElapsedTime(started), node.ChildTable.HasAny, time);
    }

    /// <summary>Accepts calls until all recent callers know that this node leaves, then waits for running
    /// handlers.</summary>
    private async Task FinishHandlersAsync()
    {
        // Messages keep their order: the announcement reaches a caller before the ping, and its reply follows its
        // earlier calls.
        await Task.WhenAll(node.Context.Arrivals.Recent.Select(ConfirmAsync)).ConfigureAwait(false);
        await node.Context.Dispatcher.StopAsync().ConfigureAwait(false);
    }

    private async Task ConfirmAsync(Peer caller)
    {
        OutgoingCall ping = new(caller, default, BuiltInMethods.Ping.Name, default, s_confirmationLimit);
        try
        {
            await node.Context.Caller.CallAsync(ping, CancellationToken.None).ConfigureAwait(false);
        }
        catch (ObjectDisposedException)
        {
            // The node was aborted meanwhile.
        }
    }
}
