using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;

namespace NodeGroups.SignalR;

/// <summary>Tracks the invocations of SignalR client methods whose results this server awaits. Thread-safe.</summary>
internal sealed class ClientResults
{
    private const int Limit = 100_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, OpenInvocation> _open = [];

    /// <summary>Sends an invocation to a client, and waits for its completion.</summary>
    /// <param name="connection">The client.</param>
    /// <param name="call">The invocation.</param>
    /// <param name="resultType">The type as which SignalR reads the result.</param>
    /// <param name="caller">The server that waits for the result; null for this one.</param>
    /// <param name="cancellationToken">Cancels waiting.</param>
    /// <returns>The completion; null if the connection has closed.</returns>
    /// <exception cref="HubException">The invocation could not be sent.</exception>
    public async Task<CompletionMessage?> InvokeAsync(
        LocalConnection connection,
        ClientCall call,
        Type resultType,
        Member? caller,
        CancellationToken cancellationToken)
    {
        OpenInvocation invocation = Add(call, resultType, caller?.Id);
        try
        {
            using CancellationTokenRegistration aborted =
                connection.Context.ConnectionAborted.Register(() => invocation.TrySetResult(null));
            if (!connection.Write(new ClientMessage(call.Payloads) { IsDirect = caller is null }))
            {
                throw new HubException(
                    "The calling instance does not support the client's hub protocol "
                    + $"'{connection.Context.Protocol.Name}'.");
            }

            await Task.WhenAny(invocation.Task, connection.Ended).WaitAsync(cancellationToken).ConfigureAwait(false);
            return invocation.Task.IsCompleted ? await invocation.Task.ConfigureAwait(false) : null;
        }
        finally
        {
            Remove(call);
        }
    }

    /// <summary>
    /// Waits for the result of a client on another server. The invocation is registered here too, because SignalR's
    /// specification allows the completion to be passed to the caller's server.
    /// </summary>
    /// <param name="call">The invocation.</param>
    /// <param name="resultType">The type of its result.</param>
    /// <param name="requestAsync">Gets the completion from the client's server.</param>
    /// <param name="cancellationToken">Cancels waiting.</param>
    public async Task<CompletionMessage> AwaitElsewhereAsync(
        ClientCall call,
        Type resultType,
        Func<CancellationToken, Task<CompletionMessage>> requestAsync,
        CancellationToken cancellationToken)
    {
        OpenInvocation invocation = Add(call, resultType, caller: null);
        using CancellationTokenSource cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            Task<CompletionMessage> requesting = requestAsync(cancellation.Token);
            await Task.WhenAny((Task)requesting, invocation.Task).ConfigureAwait(false);
            return (invocation.Task.IsCompleted ? await invocation.Task.ConfigureAwait(false) : null)
                ?? await requesting.ConfigureAwait(false);
        }
        finally
        {
            Remove(call);
            await cancellation.CancelAsync().ConfigureAwait(false);
        }
    }

    public Type? FindReturnType(string invocationId) => Find(invocationId)?.ResultType;

    /// <summary>Records a client's completion. A late completion is ignored.</summary>
    /// <exception cref="InvalidOperationException">The invocation was sent to another connection.</exception>
    public void Complete(string connectionId, CompletionMessage completion)
    {
        if (completion.InvocationId is { } id && Find(id) is { } invocation)
        {
            invocation.TrySetResult(invocation.ConnectionId == connectionId
                ? completion
                : throw new InvalidOperationException(
                    $"Connection ID '{connectionId}' is not valid for invocation ID '{id}'."));
        }
    }

    public void Cancel(Member caller, string invocationId)
    {
        if (Find(invocationId) is { } invocation && invocation.Caller == caller.Id)
        {
            invocation.Cancel(invocationId);
        }
    }

    /// <summary>
    /// Fails the invocations that a lost server requested. If the server returns, it receives the errors.
    /// </summary>
    public void CancelAll(Member caller)
    {
        lock (_lock)
        {
            foreach ((string id, OpenInvocation invocation) in _open.Where(open => open.Value.Caller == caller.Id))
            {
                invocation.Cancel(id);
            }
        }
    }

    private OpenInvocation Add(ClientCall call, Type resultType, NodeId? caller)
    {
        OpenInvocation invocation = new(call.ConnectionId, resultType, caller);
        lock (_lock)
        {
            return _open.Count < Limit && _open.TryAdd(call.InvocationId, invocation)
                ? invocation
                : throw new HubException(
                    $"Too many client results are pending. An instance is already waiting for {_open.Count} results.");
        }
    }

    private void Remove(ClientCall call)
    {
        lock (_lock)
        {
            _open.Remove(call.InvocationId);
            _open.Shrink();
        }
    }

    private OpenInvocation? Find(string invocationId)
    {
        lock (_lock)
        {
            return _open.GetValueOrDefault(invocationId);
        }
    }

    private sealed class OpenInvocation(string connectionId, Type resultType, NodeId? caller)
        : TaskCompletionSource<CompletionMessage?>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public string ConnectionId => connectionId;

        public Type ResultType => resultType;

        public NodeId? Caller => caller;

        public void Cancel(string id) =>
            TrySetResult(CompletionMessage.WithError(
                id, "The client's instance lost contact with the calling instance."));
    }
}
