namespace NodeGroups;

/// <summary>Starts the container's node, once. Thread-safe.</summary>
/// <remarks>
/// A host starts the node before the hosted services. An application without a host awaits
/// <see cref="StartAsync(CancellationToken)"/> or
/// <see cref="NodeGroupsServiceCollectionExtensions.StartNodeAsync"/>.
/// </remarks>
public sealed class NodeStarter : IAsyncDisposable
{
    private readonly NodeOptions _options;
    private readonly StartPlan _plan;
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _ending = new();
    private readonly TaskCompletionSource<bool> _hasStarted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task<Node>? _starting;
    private INode? _created;
    private volatile bool _disposed;

    internal NodeStarter(NodeOptions options, StartPlan plan)
    {
        _options = options;
        _plan = plan with { Created = node => Volatile.Write(ref _created, node) };
        Node = new ContainerNode(this);
    }

    /// <summary>Gets the node, also before it has started.</summary>
    /// <remarks>Until the node has started, its members throw <see cref="InvalidOperationException"/>.</remarks>
    public INode Node { get; }

    /// <summary>The running node.</summary>
    /// <exception cref="InvalidOperationException">The node has not started.</exception>
    /// <exception cref="ObjectDisposedException">The container was disposed before the node had started.</exception>
    internal INode Running
    {
        get
        {
            if (Current is { } node)
            {
                return node;
            }

            ObjectDisposedException.ThrowIf(_disposed, typeof(INode));
            throw new InvalidOperationException(
                "The node has not started. A host starts it before the hosted services, so use it from StartAsync or "
                + "ExecuteAsync on and not in a constructor. Without a host, await services.StartNodeAsync() first.");
        }
    }

    /// <summary>The running node, or the one that is joining: other members may already call its handlers, which need
    /// the node. Null before and after a start that failed.</summary>
    internal INode? Current
    {
        get
        {
            Task<Node>? starting = Volatile.Read(ref _starting);
            return starting is { IsCompletedSuccessfully: true } ? starting.Result
                : starting?.IsCompleted == true ? null
                : Volatile.Read(ref _created);
        }
    }

    /// <summary>Starts the node unless it has started. After a failure, another call tries again.</summary>
    /// <param name="cancellationToken">Cancels the start. If another call has started the node, it cancels
    /// waiting.</param>
    /// <returns>The running node.</returns>
    /// <exception cref="NodeOptionsException">The options are not valid.</exception>
    /// <exception cref="TransportException">The address is in use or not available.</exception>
    /// <exception cref="Values.DataFolderException">The data folder cannot be used.</exception>
    /// <exception cref="JoinFailedException">No seed node answered in time.</exception>
    /// <exception cref="OperationCanceledException"><paramref name="cancellationToken"/> was cancelled.</exception>
    /// <exception cref="ObjectDisposedException">The container was disposed.</exception>
    public Task<INode> StartAsync(CancellationToken cancellationToken = default) =>
        StartAsync(awaitsPredecessor: false, cancellationToken);

    /// <summary>Stops the node, or cancels its start.</summary>
    /// <returns>A task that completes when the node has stopped.</returns>
    public async ValueTask DisposeAsync() => await StopAsync(CancellationToken.None).ConfigureAwait(false);

    internal async Task<INode> StartAsync(bool awaitsPredecessor, CancellationToken cancellationToken)
    {
        Task<Node> starting;
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            if (_starting is null || _starting.IsFaulted || _starting.IsCanceled)
            {
                Volatile.Write(ref _created, null); // the node of a failed start has stopped
                _starting = StartOnceAsync(_plan with { AwaitsPredecessor = awaitsPredecessor }, cancellationToken);
            }

            starting = _starting;
        }

        await starting.WaitAsync(cancellationToken).ConfigureAwait(false);
        return Node;
    }

    /// <summary>Waits until a start has succeeded.</summary>
    /// <exception cref="ObjectDisposedException">The container was disposed before that.</exception>
    internal async Task WhenStartedAsync(CancellationToken cancellationToken)
    {
        bool hasStarted = await _hasStarted.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        ObjectDisposedException.ThrowIf(!hasStarted, typeof(INode));
    }

    /// <inheritdoc cref="DisposeAsync"/>
    /// <param name="hurry">Cancels waiting for running handlers. Without it, they have two seconds.</param>
    internal async Task StopAsync(CancellationToken hurry)
    {
        Task<Node>? starting;
        lock (_lock)
        {
            _disposed = true;
            starting = _starting;
        }

        _hasStarted.TrySetResult(false);
        if (starting is null)
        {
            return;
        }

        await _ending.CancelAsync().ConfigureAwait(false);
        await ((Task)starting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (starting.IsCompletedSuccessfully)
        {
            await starting.Result.StopAsync(grace: null, hurry).ConfigureAwait(false);
        }
    }

    private async Task<Node> StartOnceAsync(StartPlan plan, CancellationToken cancellationToken)
    {
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _ending.Token);
        try
        {
            Node node = await NodeStart.RunAsync(_options, plan, either.Token).ConfigureAwait(false);
            _hasStarted.TrySetResult(true);
            return node;
        }
        catch (OperationCanceledException exception) when (cancellationToken.IsCancellationRequested)
        {
            throw new OperationCanceledException(exception.Message, exception.InnerException, cancellationToken);
        }
    }
}
