using NodeGroups.Protocol;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Shuts a node down gracefully: it announces that it leaves, so that other nodes stop calling it, then
/// finishes its work.</summary>
/// <param name="node">The node.</param>
/// <param name="budget">The time for each part.</param>
/// <param name="hurry">Cancels waiting for handlers. If it cannot be cancelled, they have their share of the
/// budget.</param>
internal sealed class NodeShutdown(Node node, EndBudget budget, CancellationToken hurry)
{
    /// <summary>The time in which a caller has to confirm that it knows of the shutdown.</summary>
    private static readonly TimeSpan s_confirmationLimit = TimeSpan.FromSeconds(1);

    private readonly NodeRuntime _runtime = node.Runtime;

    /// <summary>Runs all parts except closing the transport. Never throws.</summary>
    public async Task LeaveAsync()
    {
        await Handover.WaitAsync(node.Context, node.Values, [.. node.Context.Groups.Present], budget)
            .ConfigureAwait(false);
        _runtime.Post(new AnnounceLeave());
        await BoundAsync(FinishHandlersAsync(), EndPart.Handlers, "running handlers").ConfigureAwait(false);
        await BoundAsync(node.Ledgers.EndServicesAsync(), EndPart.Services, "services").ConfigureAwait(false);
        node.Context.RefuseCalls();
        await BoundAsync(node.ChildTable.EndAsync(budget.Left(EndPart.Children)), null, "the children")
            .ConfigureAwait(false);
        _runtime.Post(new LeaveCluster());
        await BoundAsync(_runtime.LeaveCompleted.Task, EndPart.Leaving, "the leave message").ConfigureAwait(false);
    }

    /// <summary>Waits for a part, and logs if it fails or exceeds its time. Never throws.</summary>
    /// <param name="task">The part's work.</param>
    /// <param name="part">The part; null if the work has its own time limit.</param>
    /// <param name="what">The part's name in the log.</param>
    public async Task BoundAsync(Task task, EndPart? part, string what)
    {
        TimeSpan limit = part is { } one ? budget.Left(one) ?? Timeout.InfiniteTimeSpan : Timeout.InfiniteTimeSpan;
        bool isForHandlers = part == EndPart.Handlers && hurry.CanBeCanceled;
        try
        {
            await task.WaitAsync(
                isForHandlers ? Timeout.InfiniteTimeSpan : limit,
                budget.Time,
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
