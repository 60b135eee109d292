using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using NodeGroups.Channels;

namespace NodeGroups.SignalR;

/// <summary>Invokes a method of a SignalR client on any server, and returns its result. Thread-safe.</summary>
/// <remarks>The types and texts of the exceptions are those that SignalR specifies for a backplane.</remarks>
internal sealed class ClientInvoker(
    ConnectionTable connections,
    HubProtocols protocols,
    ClientResults results,
    HubChannel channel,
    ServerList serverList,
    ServerRequests requests,
    HubDiagnostics diagnostics)
{
    private long _lastNumber;

    public async Task<T> InvokeAsync<T>(
        string connectionId, string methodName, object?[] args, CancellationToken cancellationToken)
    {
        // As on a single server, only a later cancellation is a HubException.
        cancellationToken.ThrowIfCancellationRequested();
        CompletionMessage completion;
        try
        {
            await channel.GetAsync(cancellationToken).ConfigureAwait(false);
            string id = $"{channel.Node.Id}-{Interlocked.Increment(ref _lastNumber)}";
            InvocationMessage message = new(id, methodName, args);
            LocalConnection? connection = connections.FindById(connectionId);
            SerializedMessage[] payloads =
                connection is null ? protocols.Serialize(message) : ClientMessage.Serialize(message, connection);
            ClientCall call = new(connectionId, id, payloads);
            completion = connection is not null
                ? await results.InvokeAsync(connection, call, typeof(T), null, cancellationToken).ConfigureAwait(false)
                    ?? throw new IOException($"Connection '{connectionId}' disconnected.")
                : await results.AwaitElsewhereAsync(
                    call, typeof(T), token => InvokeElsewhereAsync(call, typeof(T), token), cancellationToken)
                    .ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            throw new HubException("Invocation canceled by the server.");
        }

        return completion switch
        {
            { HasResult: false } => throw new HubException(completion.Error ?? "The client returned no result."),
            { Result: T result } => result,
            { Result: null } when default(T) is null => default!,
            _ => throw new HubException($"Error trying to deserialize result to {typeof(T).Name}."),
        };
    }

    /// <summary>
    /// Invokes a client for another server. The result stays serialized, because only that server knows its type.
    /// </summary>
    public async Task ServeAsync(Member caller, long requestId, ClientCall call)
    {
        Answer answer = new(requestId, IsFound: true);
        if (connections.FindById(call.ConnectionId) is not { } connection)
        {
            channel.Post(caller, answer with { IsFound = false });
            return;
        }

        try
        {
            CompletionMessage? completion = await results
                .InvokeAsync(connection, call, typeof(RawResult), caller, CancellationToken.None).ConfigureAwait(false);
            channel.Post(caller, completion is null
                ? answer with { Error = "Connection disconnected." }
                : answer with { Payloads = [SerializeResult(completion, connection)] });
        }
        catch (Exception exception)
        {
            channel.Post(caller, answer with { Error = exception.Message });
        }
    }

    private SerializedMessage SerializeResult(CompletionMessage completion, LocalConnection connection)
    {
        try
        {
            return HubProtocols.Serialize(completion, connection.Context.Protocol);
        }
        catch (Exception exception)
        {
            // The caller is on another server, and gets only the exception's message.
            diagnostics.OnResultNotSerialized(connection.Context.Protocol.Name, exception);
            throw;
        }
    }

    private async Task<CompletionMessage> InvokeElsewhereAsync(
        ClientCall call, Type resultType, CancellationToken cancellationToken)
    {
        INodeChannel open = channel.Current!;

        // Skip failed servers. Such a server would invoke its client on its return, long after this call has thrown.
        ILookup<bool, Member> byFailure = serverList.In(open).ToLookup(channel.HasFailed);
        Member[] servers = [.. byFailure[false]];
        try
        {
            (Answer? found, List<Member> silent) = await requests
                .SearchAsync(servers, call, Timeout.InfiniteTimeSpan, cancellationToken).ConfigureAwait(false);
            return (found, silent) switch
            {
                ({ Payloads: [var payload] }, _) => protocols.ReadCompletion(payload, resultType),
                ({ } answer, _) => throw new HubException(answer.Error),
                (null, [var server, ..]) => throw new HubException(
                    $"Contact with the instance {server} was lost before connection '{call.ConnectionId}' replied."),
                _ when byFailure[true].FirstOrDefault(one => serverList.Contains(open, one)) is { } absent =>
                    throw new HubException(
                        $"Connection '{call.ConnectionId}' was not found. It may be on the instance {absent}, "
                        + "which is not responding."),
                _ => throw new IOException($"Connection '{call.ConnectionId}' does not exist."),
            };
        }
        catch (OperationCanceledException)
        {
            foreach (Member server in servers)
            {
                channel.Post(server, new Cancellation(call.InvocationId));
            }

            throw;
        }
    }
}
