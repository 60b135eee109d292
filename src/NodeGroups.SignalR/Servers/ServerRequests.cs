namespace NodeGroups.SignalR;

/// <summary>Sends a SignalR hub's requests to other servers, and matches the replies to them. Thread-safe.</summary>
internal sealed class ServerRequests(HubChannel channel, TimeProvider time)
{
    private const int Limit = 1_000_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<long, OpenRequest> _open = [];
    private long _lastId;

    /// <summary>Sends a request to a server. The request is queued when this method returns.</summary>
    /// <returns>The reply; null if the server was lost, or has not replied in time.</returns>
    public async Task<Answer?> RequestAsync(
        Member server, HubQuery query, TimeSpan timeout, CancellationToken cancellationToken)
    {
        OpenRequest request = new(server.Id);
        long id;
        lock (_lock)
        {
            if (_open.Count >= Limit)
            {
                throw new InvalidOperationException(
                    $"Too many requests are pending. This hub is already waiting for {Limit} replies from other "
                    + "instances.");
            }

            _open.Add(id = ++_lastId, request);
        }

        try
        {
            _ = EndUnlessQueuedAsync(channel.PostAsync(server, new Request(id, query)), id, request);

            // Check only after registering the request, so that a failure is either seen here or reported later.
            if (channel.HasFailed(server))
            {
                request.TrySetResult(null);
            }

            await ((Task)request.Task).WaitAsync(timeout, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            return request.Task.IsCompleted ? await request.Task.ConfigureAwait(false) : null;
        }
        finally
        {
            request.TrySetResult(null);
            lock (_lock)
            {
                _open.Remove(id);
                _open.Shrink();
            }
        }
    }

    /// <summary>Queries all servers concurrently, until one replies that it has the connection.</summary>
    /// <returns>That reply, or null, and the servers that were lost or had timed out by then.</returns>
    public async Task<(Answer? Found, List<Member> Silent)> SearchAsync(
        IReadOnlyList<Member> servers, HubQuery query, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using CancellationTokenSource cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<(Member, Answer?)>[] pending = [.. servers.Select(RequestOneAsync)];
        List<Member> silent = [];
        try
        {
            await foreach (Task<(Member, Answer?)> ended in Task.WhenEach(pending).ConfigureAwait(false))
            {
                (Member server, Answer? answer) = await ended.ConfigureAwait(false);
                if (answer is { IsFound: true })
                {
                    return (answer, silent);
                }

                if (answer is null)
                {
                    silent.Add(server);
                }
            }

            return (null, silent);
        }
        finally
        {
            await cancellation.CancelAsync().ConfigureAwait(false);
        }

        async Task<(Member, Answer?)> RequestOneAsync(Member server) =>
            (server, await RequestAsync(server, query, timeout, cancellation.Token).ConfigureAwait(false));
    }

    /// <summary>Completes a request with its reply. A late reply is ignored.</summary>
    public void Complete(Member server, Answer answer)
    {
        lock (_lock)
        {
            if (_open.TryGetValue(answer.Id, out OpenRequest? request) && request.Server == server.Id)
            {
                request.TrySetResult(answer);
            }
        }
    }

    /// <summary>Ends the requests to a server whose replies may never come.</summary>
    public void Abandon(Member server) => Abandon(request => request.Server == server.Id);

    public void AbandonAll() => Abandon(static _ => true);

    /// <summary>Ends the requests to a node that lacks the channel, and so has no connection.</summary>
    public void CompleteAsNotFound(Member node)
    {
        lock (_lock)
        {
            foreach ((long id, OpenRequest request) in _open.Where(one => one.Value.Server == node.Id))
            {
                request.TrySetResult(new Answer(id, IsFound: false));
            }
        }
    }

    /// <summary>
    /// Completes a request that could not be queued as "not found". Queued requests end when their link is lost.
    /// </summary>
    private static async Task EndUnlessQueuedAsync(Task<bool> posting, long id, OpenRequest request)
    {
        if (!await posting.ConfigureAwait(false))
        {
            request.TrySetResult(new Answer(id, IsFound: false));
        }
    }

    private void Abandon(Func<OpenRequest, bool> isMeant)
    {
        lock (_lock)
        {
            foreach (OpenRequest request in _open.Values.Where(isMeant))
            {
                request.TrySetResult(null);
            }
        }
    }

    private sealed class OpenRequest(NodeId server)
        : TaskCompletionSource<Answer?>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public NodeId Server => server;
    }
}
