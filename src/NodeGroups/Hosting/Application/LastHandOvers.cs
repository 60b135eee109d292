using System.Collections.Concurrent;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>
/// Runs the callbacks with which integrations, such as caches, publish their queued messages before the application's
/// node shuts down. Thread-safe.
/// </summary>
internal sealed class LastHandOvers
{
    /// <summary>
    /// The time that the console logger gets to write an entry. Its thread does not keep the process alive.
    /// </summary>
    private static readonly TimeSpan s_logTime = TimeSpan.FromMilliseconds(250);

    private readonly ConcurrentQueue<Func<INode?, CancellationToken, Task>> _handOvers = new();
    private volatile bool _hasFailed;

    public void Add(Func<INode?, CancellationToken, Task> handOver) => _handOvers.Enqueue(handOver);

    /// <summary>Runs the callbacks on a running node. Never throws.</summary>
    public async Task RunAsync(Node node, CancellationToken hostTimeout)
    {
        if (_handOvers.IsEmpty)
        {
            return;
        }

        using CancellationTokenSource usual = new(JobOptions.Patience, node.Runtime.Platform.Clock);
        CancellationToken over = hostTimeout.CanBeCanceled ? hostTimeout : usual.Token;
        await node.Context.Loops.ObserveAsync("publishing queued messages", CallAsync(node, over)).WaitAsync(over)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>
    /// Runs the callbacks on a short-lived node, because the application's node has never run. Never throws.
    /// </summary>
    public async Task RunWithoutNodeAsync(NodeSetup setup, CancellationToken hostTimeout)
    {
        if (_handOvers.IsEmpty || !setup.Options.NamesOtherNodes)
        {
            return;
        }

        Node node;
        try
        {
            node = await NodeStart.RunAsync(JobOptions.From(setup.Options), setup.Plan, hostTimeout)
                .ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            _hasFailed = true;
            RuntimeDiagnostics.Guard(exception, cause => LogNotHandedOver(setup.Options, cause));
            await CallAsync(node: null, new CancellationToken(canceled: true)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return;
        }

        await RunAsync(node, hostTimeout).ConfigureAwait(false);
        await node.StopAsync(grace: JobOptions.Patience, hostTimeout).ConfigureAwait(false);
    }

    /// <summary>Delays the exit of the process briefly if a warning still has to reach the log.</summary>
    public Task WaitForLogAsync(TimeProvider clock) => _hasFailed ? Task.Delay(s_logTime, clock) : Task.CompletedTask;

    private static void LogNotHandedOver(NodeOptions options, Exception cause)
    {
        // That no instance answers is ordinary for a short-lived program, and needs no stack trace.
        Exception? unexpected = cause is JoinFailedException or OperationCanceledException ? null : cause;
        NodeLog.NotHandedOver(options.LoggerFactory.CreateLogger(LogCategories.Node), cause.Message, unexpected);
    }

    /// <summary>
    /// Calls and removes each callback. An integration that queues more messages adds its callback again.
    /// </summary>
    private Task CallAsync(Node? node, CancellationToken over)
    {
        List<Func<INode?, CancellationToken, Task>> due = [];
        while (_handOvers.TryDequeue(out Func<INode?, CancellationToken, Task>? next))
        {
            due.Add(next);
        }

        return Task.WhenAll(due.Select(async handOver => await handOver(node, over).ConfigureAwait(false)));
    }
}
