using System.Diagnostics.CodeAnalysis;
using System.Runtime.ExceptionServices;
using Microsoft.Extensions.Logging;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>The node of an application's containers, from before its start to its stop. Every <see cref="StartCause"/>
/// leads here. Thread-safe.</summary>
/// <remarks>"A hosted start" in docs/internals/design.md has its states and its path.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer, and a start that is ending uses it.")]
internal sealed class ApplicationNode
{
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _ending = new();
    private readonly TaskCompletionSource<bool> _hasStarted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly HashSet<NodeSetup> _containers = [];
    private readonly Dictionary<object, object> _parts = [];
    private readonly LastHandOvers _handOvers = new();
    private readonly ApplicationScopes _scopes = new();

    /// <summary>Is closed while only <see cref="StartCause.Send"/> has started the node.</summary>
    private readonly HandlerGate _serving = new();

    /// <summary>That of the host's container. Until there is one, that of the container which has started the node.</summary>
    private NodeSetup _setup;
    private HostState _host;
    private volatile ILoggerFactory? _hostLoggers;
    private Task<Node>? _starting;
    private Node? _created;
    private volatile ApplicationHandlers? _handlers;
    private IDisposable? _exitWatch;
    private volatile bool _hasEnded;

    /// <summary>Why a job's node runs in place of the configured one; null if none does.</summary>
    private volatile ExceptionDispatchInfo? _displacement;

    public ApplicationNode(NodeSetup first)
    {
        _setup = first;
        _containers.Add(first);
    }

    /// <summary>How far the latest start is. The stop is no state of it, because a stopping node still serves.</summary>
    private enum StartState
    {
        NotStarted,
        Joining,
        Running,

        /// <summary>The node of that start has stopped. The next cause tries again.</summary>
        Failed,
    }

    private enum HostState
    {
        /// <summary>There are only containers, the last of which stops the node.</summary>
        None,

        /// <summary>The host's container gives the options and the services, and its disposal stops the node.</summary>
        Built,

        /// <summary>The host has asked for the start, and will stop the node itself.</summary>
        Started,
    }

    /// <summary>Gets whether the stop has begun.</summary>
    public bool HasEnded => _hasEnded;

    /// <summary>Gets the running node.</summary>
    /// <exception cref="InvalidOperationException">The node has not started.</exception>
    /// <exception cref="ObjectDisposedException">The container was disposed before the node had started.</exception>
    public Node Running
    {
        get
        {
            if (Current is { } node)
            {
                return node;
            }

            ObjectDisposedException.ThrowIf(_hasEnded, typeof(INode));
            throw new InvalidOperationException(
                "The node has not started. Use it in a hosted service's StartAsync or ExecuteAsync, or later, but "
                + "not in a constructor. To use the node before the host runs, await node.EnsureStartedAsync() "
                + "first. Without a host, await services.StartNodeAsync() first.");
        }
    }

    /// <summary>Gets the running node, or the one that is joining: other members may already call its handlers, which need
    /// the node. Null before and after a start that failed.</summary>
    public Node? Current
    {
        get
        {
            Task<Node>? starting = Volatile.Read(ref _starting);
            return StateOf(starting) switch
            {
                StartState.Running => starting!.Result,
                StartState.Failed => null,
                _ => Volatile.Read(ref _created),
            };
        }
    }

    private bool HasHost => _host != HostState.None;

    /// <returns>False if the stop has begun.</returns>
    public bool TryAddContainer(NodeSetup container)
    {
        lock (_lock)
        {
            return !_hasEnded && _containers.Add(container);
        }
    }

    /// <summary>Stops the node with the host's container, or with the last one if there is no host.</summary>
    public Task RemoveContainerAsync(NodeSetup container)
    {
        lock (_lock)
        {
            _containers.Remove(container);
            if (HasHost ? container != _setup : _containers.Count > 0)
            {
                if (!_containers.Contains(_setup))
                {
                    _setup = _containers.FirstOrDefault() ?? _setup;
                }

                return Task.CompletedTask;
            }
        }

        return StopAsync(hostTimeout: CancellationToken.None);
    }

    /// <summary>Returns what all containers share under a key, and creates it for the first.</summary>
    public T GetOrAdd<T>(object key, Func<T> create)
        where T : class
    {
        lock (_lock)
        {
            _parts.TryAdd(key, create());
            return (T)_parts[key];
        }
    }

    /// <summary>Returns loggers for something that one container creates for all.</summary>
    public ILoggerFactory FollowHost(ILoggerFactory own) =>
        HasHost || _setup.Lifetime is null ? own : new EarlyLoggerFactory(own, () => _hostLoggers);

    /// <summary>Takes the options and services of the host's container. A node that runs already only gets its
    /// handlers and its log.</summary>
    public void UseHost(NodeSetup host)
    {
        lock (_lock)
        {
            if (!HasHost)
            {
                _host = HostState.Built;
                _setup = host;
                _hostLoggers = host.Options.LoggerFactory;
                if (Current is not null && !_hasEnded)
                {
                    _handlers!.Add(host.Services, host.Options);
                }
            }
        }
    }

    /// <summary>Starts the node unless it has started. After a failure, another call tries again.</summary>
    /// <param name="container">The container that needs the node.</param>
    /// <param name="cause">The cause.</param>
    /// <param name="cancellationToken">Cancels waiting. It cancels the start only if that is the application's own
    /// wish, and not just one of its operations.</param>
    public async Task StartAsync(NodeSetup container, StartCause cause, CancellationToken cancellationToken)
    {
        bool isApplication = cause is StartCause.Host or StartCause.Call;
        if (isApplication && !_hasEnded)
        {
            ApplicationHandlers.Check(container.Services, container.Options);
        }

        if (cause == StartCause.Host)
        {
            UseHost(container);
        }

        Task<Node> starting;
        lock (_lock)
        {
            if (cause == StartCause.Send && StateOf(_starting) == StartState.Running)
            {
                // Also after the stop, which the operation reports in its own way.
                return;
            }

            ObjectDisposedException.ThrowIf(_hasEnded, typeof(NodeStarter));
            if (StateOf(_starting) is StartState.NotStarted or StartState.Failed)
            {
                _setup = HasHost ? _setup : container;
                Volatile.Write(ref _created, null); // the node of a failed start has stopped
                _starting = StartOnceAsync(cause, isApplication ? cancellationToken : CancellationToken.None);
            }

            starting = _starting!;
            if (cause == StartCause.Host)
            {
                _host = HostState.Started;
            }

            UpdateExitWatch();
        }

        if (cause != StartCause.Send)
        {
            _serving.Open();
        }

        Node node = await starting.WaitAsync(cancellationToken).ConfigureAwait(false);
        if (isApplication)
        {
            _displacement?.Throw();
        }

        if (_serving.IsOpen)
        {
            node.ShowReady();
        }

        if (isApplication)
        {
            await _handlers!.JoinGroupsAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        // Without a host, the application's start ends here.
        if (cause == StartCause.Call && container.Lifetime is null)
        {
            _scopes.Started.Open();
        }
    }

    /// <summary>Lets the node serve, whatever has started it or will.</summary>
    public void OnApplicationStarted(NodeSetup host)
    {
        UseHost(host);
        _serving.Open();
        _scopes.Started.Open();
        if (Current is { HasStarted: true } node)
        {
            node.ShowReady();
        }
    }

    /// <summary>Waits until a start has succeeded.</summary>
    /// <exception cref="ObjectDisposedException">The container was disposed before that.</exception>
    public async Task WhenStartedAsync(CancellationToken cancellationToken)
    {
        bool hasStarted = await _hasStarted.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        ObjectDisposedException.ThrowIf(!hasStarted, typeof(INode));
    }

    /// <inheritdoc cref="NodeStartExtensions.HandOverAtStop"/>
    public void HandOverAtStop(Func<INode?, CancellationToken, Task> handOver)
    {
        lock (_lock)
        {
            _handOvers.Add(handOver);
            UpdateExitWatch();
        }
    }

    /// <summary>Stops the node, or cancels its start.</summary>
    /// <param name="hostTimeout">Cancels waiting for the application's code. Without it, each step has its usual
    /// time.</param>
    public Task StopAsync(CancellationToken hostTimeout)
    {
        lock (_lock)
        {
            if (_hasEnded)
            {
                return _stopped.Task;
            }

            _hasEnded = true;
        }

        return StopOnceAsync(hostTimeout);
    }

    private static StartState StateOf(Task<Node>? start) => start switch
    {
        null => StartState.NotStarted,
        { IsCompleted: false } => StartState.Joining,
        { IsCompletedSuccessfully: true } => StartState.Running,
        _ => StartState.Failed,
    };

    private async Task<Node> StartOnceAsync(StartCause cause, CancellationToken cancellationToken)
    {
        NodeSetup setup = _setup;
        StartPlan plan = setup.Plan with
        {
            Created = node => OnCreated((Node)node, gate: cause == StartCause.Send ? _serving : null),
            AwaitsPredecessor = cause != StartCause.Call,
            IsHosted = cause == StartCause.Send,
            Loggers = FollowHost(setup.Options.LoggerFactory),
        };
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _ending.Token);
        Node started;
        try
        {
            started = await NodeStart.RunAsync(setup.Options, plan, either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException exception) when (cancellationToken.IsCancellationRequested)
        {
            throw new OperationCanceledException(exception.Message, exception.InnerException, cancellationToken);
        }
        catch (Exception exception)
            when (cause is StartCause.Send or StartCause.Cache && PredecessorWait.IsInUse(exception) && setup.Options.NamesOtherNodes)
        {
            started = await StartForJobAsync(setup.Options, plan, ExceptionDispatchInfo.Capture(exception)).ConfigureAwait(false);
        }

        _hasStarted.TrySetResult(true);
        return started;
    }

    /// <summary>Whoever has kept the port or the data folder for so long is no predecessor, but an instance beside which this
    /// process runs. That is right for a job, and an error for an application that goes on to start.</summary>
    private async Task<Node> StartForJobAsync(NodeOptions configured, StartPlan plan, ExceptionDispatchInfo inUse)
    {
        try
        {
            // This gate never opens.
            plan = plan with { Created = node => OnCreated((Node)node, new HandlerGate()) };
            Node started = await NodeStart.RunAsync(JobOptions.From(configured), plan, _ending.Token).ConfigureAwait(false);
            _displacement = inUse;
            NodeLog.RunsAsJob(started.Context.Logger);
            return started;
        }
        catch (JoinFailedException)
        {
            // It is no instance, then.
            inUse.Throw();
            throw;
        }
    }

    private void OnCreated(Node node, HandlerGate? gate)
    {
        lock (_lock)
        {
            node.Context.Dispatcher.Gate = gate;
            node.Context.PublishQueued = hostTimeout => _handOvers.RunAsync(node, hostTimeout);
            _handlers = new ApplicationHandlers(node, _scopes);
            _handlers.Add(_setup.Services, _setup.Options);
            Volatile.Write(ref _created, node);
        }
    }

    private async Task StopOnceAsync(CancellationToken hostTimeout)
    {
        try
        {
            if (_starting is { } starting)
            {
                await _ending.CancelAsync().ConfigureAwait(false);
                await ((Task)starting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            if (Current is { } node)
            {
                if (hostTimeout.IsCancellationRequested)
                {
                    NodeLog.NoTimeToStop(node.Context.Logger);
                }

                // Subscribers may change a cache, whose notices need the node.
                await _handlers!.StopAsync(hostTimeout).ConfigureAwait(false);
                await _handOvers.RunAsync(node, hostTimeout).ConfigureAwait(false);
                await node.StopAsync(grace: null, hostTimeout).ConfigureAwait(false);
            }
            else
            {
                await _handOvers.RunWithoutNodeAsync(_setup, hostTimeout).ConfigureAwait(false);
            }
        }
        finally
        {
            _hasStarted.TrySetResult(false);
            _exitWatch?.Dispose();
            _stopped.SetResult();
        }
    }

    /// <summary>A job may just return. Its node would then count as crashed, and all caches would clear themselves. A host
    /// that has started stops the node itself.</summary>
    private void UpdateExitWatch()
    {
        if (_host == HostState.Started)
        {
            _exitWatch?.Dispose();
        }
        else if (!_hasEnded)
        {
            _exitWatch ??= _setup.Plan.Platform.AtExit(ExitAsync);
        }
    }

    private async Task ExitAsync()
    {
        await StopAsync(hostTimeout: CancellationToken.None).ConfigureAwait(false);
        await _handOvers.WaitForLogAsync(_setup.Plan.Platform.Clock).ConfigureAwait(false);
    }
}
