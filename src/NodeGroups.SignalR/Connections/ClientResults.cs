using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;

namespace NodeGroups.SignalR;

/// <summary>The invocations for whose results this server's clients are asked. Thread-safe.</summary>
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
        OpenInvocation invocation = new(connection.Id, resultType, caller?.Id);
        lock (_lock)
        {
            if (_open.Count >= Limit || !_open.TryAdd(call.InvocationId, invocation))
            {
                throw new HubException($"The client's server already waits for {_open.Count} results of clients.");
            }
        }

        try
        {
            using CancellationTokenRegistration aborted =
                connection.Context.ConnectionAborted.Register(() => invocation.TrySetResult(null));
            if (!connection.Write(new ClientMessage(call.Payloads)))
            {
                throw new HubException($"The caller lacks the client's protocol '{connection.Context.Protocol.Name}'.");
            }

            await Task.WhenAny(invocation.Task, connection.Ended).WaitAsync(cancellationToken).ConfigureAwait(false);
            return invocation.Task.IsCompleted ? await invocation.Task.ConfigureAwait(false) : null;
        }
        finally
        {
            lock (_lock)
            {
                _open.Remove(call.InvocationId);
                _open.Shrink();
            }
        }
    }

    public Type? FindReturnType(string invocationId) => Find(invocationId)?.ResultType;

    /// <summary>Takes a client's completion. One that comes late is ignored.</summary>
    /// <exception cref="InvalidOperationException">Another connection was asked.</exception>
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

    /// <summary>Ends the invocations of a server that was lost. If it returns, it is told so.</summary>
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
            TrySetResult(CompletionMessage.WithError(id, "The client's server has lost contact with the caller."));
    }
}
