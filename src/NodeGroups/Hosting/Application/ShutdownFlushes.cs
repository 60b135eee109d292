using System.Collections.Concurrent;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>
/// Runs the callbacks with which integrations, such as caches, publish their queued messages before the application's
/// node shuts down. If no node has started, it tries to start a temporary node for them. Thread-safe.
/// </summary>
internal sealed class ShutdownFlushes
{
    /// <summary>
    /// The time that the console logger gets to write an entry. Its thread does not keep the process alive.
    /// </summary>
    private static readonly TimeSpan s_logDelay = TimeSpan.FromMilliseconds(250);

    private readonly ConcurrentQueue<Func<INode?, CancellationToken, Task>> _flushes = new();
    private volatile bool _hasFailed;

    public void Add(Func<INode?, CancellationToken, Task> handOver) => _flushes.Enqueue(handOver);

    /// <summary>Runs the callbacks on a running node. Never throws.</summary>
    public async Task RunAsync(Node node, CancellationToken hostTimeout)
    {
        if (_flushes.IsEmpty)
        {
            return;
        }

        using CancellationTokenSource usual = new(ShortLivedNodeOptions.Timeout, node.Runtime.Platform.Clock);
        CancellationToken timeout = hostTimeout.CanBeCanceled ? hostTimeout : usual.Token;
        await node.Context.Loops.ObserveAsync("publishing queued messages", CallAsync(node, timeout)).WaitAsync(timeout)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>
    /// Runs the callbacks on a short-lived node, because the application's node has never run. Never throws.
    /// </summary>
    public async Task RunWithoutNodeAsync(NodeSetup setup, CancellationToken hostTimeout)
    {
        if (_flushes.IsEmpty || !setup.Options.NamesOtherNodes)
        {
            return;
        }

        Node node;
        try
        {
            node = await NodeStart.RunAsync(ShortLivedNodeOptions.From(setup.Options), setup.Plan, hostTimeout)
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
        await node.StopAsync(grace: ShortLivedNodeOptions.Timeout, hostTimeout).ConfigureAwait(false);
    }

    /// <summary>Delays the exit of the process briefly if a warning still has to reach the log.</summary>
    public Task WaitForLogAsync(TimeProvider clock) => _hasFailed ? Task.Delay(s_logDelay, clock) : Task.CompletedTask;

    private static void LogNotHandedOver(NodeOptions options, Exception cause)
    {
        // That no instance answers is ordinary for a short-lived program, and needs no stack trace.
        Exception? unexpected = cause is JoinFailedException or OperationCanceledException ? null : cause;
        NodeLog.NotHandedOver(options.LoggerFactory.CreateLogger(LogCategories.Node), cause.Message, unexpected);
    }

    /// <summary>
    /// Calls and removes each callback. An integration that queues more messages adds its callback again.
    /// </summary>
    private Task CallAsync(Node? node, CancellationToken timeout)
    {
        List<Func<INode?, CancellationToken, Task>> due = [];
        while (_flushes.TryDequeue(out Func<INode?, CancellationToken, Task>? next))
        {
            due.Add(next);
        }

        return Task.WhenAll(due.Select(async handOver => await handOver(node, timeout).ConfigureAwait(false)));
    }
}
