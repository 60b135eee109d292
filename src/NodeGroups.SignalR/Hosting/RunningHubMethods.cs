using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.SignalR;

/// <summary>
/// Delays the node's shutdown until running SignalR hub methods have returned. SignalR closes its connections without
/// waiting for these methods, so the web server does not wait either. Thread-safe.
/// </summary>
internal sealed class RunningHubMethods(INode node) : IHubFilter
{
    private static readonly RpcMethod<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> s_finish = RpcMethod.CreateBytes("signalr.finish-hub-methods");

    private readonly TaskCompletionSource _finished = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The number of running methods, plus one until shutdown starts.</summary>
    private int _count = 1;
    private bool _awaitsStop;

    public ValueTask<object?> InvokeMethodAsync(HubInvocationContext invocationContext, Func<HubInvocationContext, ValueTask<object?>> next)
    {
        if (!Volatile.Read(ref _awaitsStop) && !Interlocked.Exchange(ref _awaitsStop, true))
        {
            node.HandOverAtStop(OnStoppingAsync);
        }

        _ = invocationContext.ServiceProvider.GetRequiredService<Run>();
        return next(invocationContext);
    }

    private void Release()
    {
        if (Interlocked.Decrement(ref _count) == 0)
        {
            _finished.TrySetResult();
        }
    }

    /// <summary>
    /// Starts a local handler that waits for the hub methods, because the node waits for its handlers later in the
    /// shutdown. Waiting here would delay the handover of values and sessions.
    /// </summary>
    private async Task OnStoppingAsync(INode? stopping, CancellationToken cancellationToken)
    {
        Release();
        if (stopping is null || _finished.Task.IsCompleted || cancellationToken.IsCancellationRequested)
        {
            return;
        }

        stopping.Handle(s_finish, async (nothing, _, _) =>
        {
            await _finished.Task.ConfigureAwait(false);
            return nothing;
        });
        await stopping.Local.GossipCallAsync(s_finish, default, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Counts a hub method as running until SignalR disposes its scope, which also covers a returned stream.
    /// </summary>
    internal sealed class Run : IDisposable
    {
        private readonly RunningHubMethods _methods;

        public Run(RunningHubMethods methods)
        {
            _methods = methods;
            Interlocked.Increment(ref methods._count);
        }

        public void Dispose() => _methods.Release();
    }
}
